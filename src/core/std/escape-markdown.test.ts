import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markdownCode, markdownText } from './escape-markdown.ts';

const texts: readonly (readonly [text: string, shown: string])[] = [
  ['production: 1-25-2 has 10 %', 'production: 1-25-2 has 10 %'],
  ['@all, see #12', '@&#8203;all, see \\#&#8203;12'],
  ['&#64;all', '\\&\\#&#8203;64;all'],
  ['https://example.com', 'https:&#8203;//example.com'],
  ['www.example.com GH-1', 'www&#8203;.example.com GH&#8203;-1'],
  ['a|b *c* <img>', 'a\\|b \\*c\\* \\<img\\>'],
  ['a\n# b', 'a\\\\u000a\\# b'],
];
for (const [text, shown] of texts) test(`markdownText: ${text}`, () => assert.equal(markdownText(text), shown));

const names: readonly (readonly [name: string, shown: string])[] = [
  ['shop/Deployment/web', '`shop/Deployment/web`'],
  ['team-(a|b)', '<code>team-(a&#124;b)</code>'],
  ['a\\|b', '<code>a&#92;&#124;b</code>'],
  ['a` @all', '<code>a&#96; &#64;all</code>'],
  ['x'.repeat(1000), `\`${'x'.repeat(300)}…\``],
];
for (const [name, shown] of names)
  test(`markdownCode: ${name.slice(0, 20)}`, () => assert.equal(markdownCode(name), shown));
