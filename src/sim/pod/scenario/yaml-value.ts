// Converts a parsed YAML tree to plain values, and finds the tree's node for a path.
import { isNull, type SpecNode } from '../../../core/formats/spec-file/index.ts';

/** The value with the types of YAML 1.2: unquoted true, false, null and numbers are not strings. */
export function toValue(node: SpecNode): unknown {
  switch (node.kind) {
    case 'list':
      return node.items.map(toValue);
    case 'map':
      return Object.fromEntries(node.entries.map(({ key, value }) => [key.text, toValue(value)]));
    default:
      return node.quoted ? node.text : scalar(node);
  }
}

/** The number of values with all aliases expanded; 8 characters count as a value. Aliases of one anchor share their node, so each is counted once. */
export function expandedSize(node: SpecNode, known = new Map<SpecNode, number>()): number {
  if (node.kind === 'scalar') return 1 + (node.text.length >> 3);
  const children = node.kind === 'list' ? node.items : node.entries.map(({ value }) => value);
  const size = known.get(node) ?? children.reduce((sum, child) => sum + expandedSize(child, known), 1);
  known.set(node, size);
  return size;
}

/** The node at a path, or the nearest one above it. */
export function nodeAt(root: SpecNode, path: readonly PropertyKey[]): SpecNode {
  let node = root;
  for (const part of path) {
    const next =
      node.kind === 'map'
        ? node.entries.find(({ key }) => key.text === part)?.value
        : node.kind === 'list'
          ? node.items[Number(part)]
          : undefined;
    if (next === undefined) return node;
    node = next;
  }
  return node;
}

function scalar(node: SpecNode & { readonly kind: 'scalar' }): unknown {
  if (isNull(node)) return null;
  if (/^(?:true|false)$/i.test(node.text)) return node.text.toLowerCase() === 'true';
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/.test(node.text) ? Number(node.text) : node.text;
}
