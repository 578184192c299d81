// The RBAC objects of a service account.
import type { KubeObject } from './options.ts';

/** A service account. Its name is also the beginning of the names of its roles. */
export interface Account {
  readonly name: string;
  readonly namespace: string;
  /** Labels of all its objects. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface Role {
  /** Absent: the role is valid in the whole cluster. */
  readonly namespace?: string;
  /** The end of the role's name. */
  readonly purpose: string;
  readonly rules: readonly Rule[];
}

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

/** A service account, its roles and their bindings. */
export function accountWithRoles(account: Account, accountRoles: readonly Role[]): readonly KubeObject[] {
  const object = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { ...account } };
  return [object, ...accountRoles.flatMap((role) => [roleObject(role, account), binding(role, account)])];
}

function roleObject(role: Role, account: Account): KubeObject {
  return { ...rbac(role.namespace === undefined ? 'ClusterRole' : 'Role', role, account), rules: role.rules };
}

function binding(role: Role, account: Account): KubeObject {
  const { name, namespace } = account;
  const kind = role.namespace === undefined ? 'ClusterRole' : 'Role';
  return {
    ...rbac(`${kind}Binding`, role, account),
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: `${name}-${role.purpose}` },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  };
}

function rbac(kind: string, { namespace, purpose }: Role, { name, labels }: Account): KubeObject {
  const place = namespace === undefined ? {} : { namespace };
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind,
    metadata: { name: `${name}-${purpose}`, ...place, labels },
  };
}
