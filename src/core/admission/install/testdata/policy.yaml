---
apiVersion: v1
kind: Namespace
metadata:
  name: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: revisiontables.fairway.dev
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
    app.kubernetes.io/component: krispr
spec:
  group: fairway.dev
  scope: Cluster
  names:
    kind: RevisionTable
    listKind: RevisionTableList
    plural: revisiontables
    singular: revisiontable
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: Written by fairway admission serve --mode policy, which overwrites manual changes.
          required:
            - spec
          properties:
            spec:
              type: object
              required:
                - revisions
                - unlabelled
                - held
                - tags
                - selecting
                - services
                - kinds
              properties:
                revisions:
                  type: object
                  description: Current revision, by namespace.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                unlabelled:
                  type: object
                  description: Namespaces in which pods without the label get it too.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                held:
                  type: object
                  description: Namespaces whose revision is that of a hold. It also replaces revision tags.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                tags:
                  type: object
                  description: The revision of each revision tag. Pods keep a tag as their label.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                selecting:
                  type: object
                  description: Owners that select their pods by the revision label, as namespace/Kind/name.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                services:
                  type: object
                  description: Selectors of Services that contain the revision label, by namespace/revision.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
                kinds:
                  type: object
                  description: Custom kinds whose selectors are known, as group/Kind.
                  additionalProperties:
                    type: string
                  x-kubernetes-map-type: atomic
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: fairway-admission
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-owners
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - namespaces
      - services
      - replicationcontrollers
    verbs:
      - list
      - watch
  - apiGroups:
      - apps
    resources:
      - deployments
      - replicasets
      - statefulsets
      - daemonsets
    verbs:
      - list
      - watch
  - apiGroups:
      - apps
    resources:
      - replicasets
    verbs:
      - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-owners
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-owners
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-webhooks
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - mutatingwebhookconfigurations
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-webhooks
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-webhooks
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-holds
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - fairway-hold
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-holds
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-holds
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-tables
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - fairway.dev
    resources:
      - revisiontables
    verbs:
      - list
      - watch
      - create
      - update
      - delete
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-tables
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-tables
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: fairway-admission-config
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - fairway-config
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fairway-admission-config
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fairway-admission-config
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: fairway-admission-lease
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - create
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - fairway-admission-policy
    verbs:
      - get
      - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fairway-admission-lease
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fairway-admission-lease
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: fairway-config
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
data:
  rollouts.yml: |
    production:
      1-25-2: 100
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fairway-admission
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: fairway-admission
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: fairway-admission
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: fairway-admission
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 8443
          protocol: TCP
    - ports:
        - port: 9090
          protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fairway-admission
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: fairway-admission
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: fairway-admission
        app.kubernetes.io/part-of: fairway
        sidecar.istio.io/inject: "false"
    spec:
      serviceAccountName: fairway-admission
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: fairway-admission
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: fairway-admission
      containers:
        - name: admission
          image: example.test/fairway:1
          args:
            - admission
            - serve
            - --config-map=fairway-config
            - --mode=policy
            - --metrics=:9090
            - --namespace=fairway-system
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=512 --max-semi-space-size=8 --v8-pool-size=1
          ports:
            - name: metrics
              containerPort: 9090
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
          startupProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 1
            failureThreshold: 1800
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: fairway-1-krispr
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
    app.kubernetes.io/component: krispr
spec:
  paramKind:
    apiVersion: fairway.dev/v1alpha1
    kind: RevisionTable
  matchConstraints:
    resourceRules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - CREATE
        resources:
          - pods
        scope: Namespaced
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-public
            - kube-node-lease
            - local-path-storage
            - fairway-system
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values:
            - aks
    objectSelector:
      matchExpressions:
        - key: sidecar.istio.io/inject
          operator: NotIn
          values:
            - "false"
  matchConditions:
    - name: on-pod-network
      expression: "!has(object.spec.hostNetwork) || !object.spec.hostNetwork"
    - name: no-mirror-pod
      expression: "!has(object.metadata.annotations) || !('kubernetes.io/config.mirror' in object.metadata.annotations)"
    - name: no-moved-pod
      expression: "!request.dryRun || !has(object.metadata.annotations) || !('fairway.dev/moved-proxy' in object.metadata.annotations)"
    - name: known-namespace
      expression: params.spec.revisions[?request.namespace].orValue("") != ""
    - name: another-label
      expression: object.metadata.?labels[?"istio.io/rev"].orValue("") != params.spec.revisions[?request.namespace].orValue("")
    - name: not-opted-out
      expression: object.metadata.?labels[?"sidecar.istio.io/inject"].hasValue() || object.metadata.?annotations[?"sidecar.istio.io/inject"].orValue("") != "false"
    - name: not-ambient
      expression: object.metadata.?labels[?"istio.io/dataplane-mode"].orValue("") != "ambient"
    - name: not-windows
      expression: '!(object.spec.?os.?name.orValue("") == "windows" || ["kubernetes.io/os","beta.kubernetes.io/os"].exists(k, object.spec.?nodeSelector[?k].orValue("") == "windows") || (object.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([]).size() > 0 && object.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([]).all(t, t.?matchExpressions.orValue([]).exists(e, e.key in ["kubernetes.io/os","beta.kubernetes.io/os"] && e.operator == "In" && e.values == ["windows"]))))'
    - name: not-local
      expression: object.metadata.?annotations[?"config.kubernetes.io/local-config"].orValue("") != "true"
    - name: labelled-or-opted-in
      expression: object.metadata.?labels[?"istio.io/rev"].orValue("") != "" || request.namespace in params.spec.unlabelled || (object.metadata.?labels[?"sidecar.istio.io/inject"].orValue("") == "true" && (request.namespace + "/requesting") in params.spec.unlabelled)
    - name: no-tag
      expression: '!(object.metadata.?labels[?"istio.io/rev"].orValue("") in params.spec.tags) || request.namespace in params.spec.held'
    - name: not-selected-by-label
      expression: '!object.metadata.?ownerReferences.orValue([]).filter(o, o.?controller.orValue(false)).exists(o, (request.namespace + "/" + o.kind + "/" + o.name) in params.spec.selecting || ["pod-template-hash", "rollouts-pod-template-hash"].map(k, object.metadata.?labels[?k].orValue("")).filter(h, h != "").exists(h, o.name.endsWith("-" + h) && (request.namespace + "/" + o.kind + "/" + o.name.substring(0, o.name.size() - h.size() - 1)) in params.spec.selecting))'
    - name: selector-known
      expression: object.metadata.?labels[?"istio.io/rev"].orValue("") == "" || object.metadata.?ownerReferences.orValue([]).filter(o, o.?controller.orValue(false)).all(o, o.apiVersion in ["v1", "apps/v1"] || (o.apiVersion == "batch/v1" && o.uid in ["batch.kubernetes.io/controller-uid", "controller-uid"].map(k, object.metadata.?labels[?k].orValue(""))) || (o.apiVersion.split("/")[0] + "/" + o.kind) in params.spec.kinds)
    - name: not-selected-by-service
      expression: '!params.spec.services[?(request.namespace + "/" + object.metadata.?labels[?"istio.io/rev"].orValue(""))].orValue("").split(";").exists(s, s != "" && s.split(",").all(p, object.metadata.?labels[?p.split("=")[0]].orValue(p.split("=")[1]) == p.split("=")[1]) && (s.split(",").exists(p, p.split("=")[0] != "istio.io/rev" && object.metadata.?labels[?p.split("=")[0]].hasValue()) || s.split(",").all(p, p.split("=")[0] in ["istio.io/rev","service.istio.io/canonical-name","service.istio.io/canonical-revision","security.istio.io/tlsMode","topology.istio.io/network"])))'
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: |-
          !(object.metadata.?labels[?"istio.io/rev"].orValue("") in ["", "fairway-doctor"]) && ![(namespaceObject.metadata.?labels[?"istio-injection"].hasValue() ? "default" : namespaceObject.metadata.?labels[?"istio.io/rev"].orValue(params.spec.revisions[?request.namespace].orValue("")))].exists(r, params.spec.revisions[?request.namespace].orValue("") in [r, params.spec.tags[?r].orValue(r)]) ? [] : has(object.metadata.labels)
            ? [JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("istio.io/rev"), value: params.spec.revisions[?request.namespace].orValue("")}]
            : [JSONPatch{op: "add", path: "/metadata/labels", value: {"istio.io/rev": params.spec.revisions[?request.namespace].orValue("")}}]
  failurePolicy: Ignore
  reinvocationPolicy: Never
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: fairway-1-krispr
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
    app.kubernetes.io/component: krispr
  annotations:
    fairway.dev/server-namespace: fairway-system
spec:
  policyName: fairway-1-krispr
  paramRef:
    selector:
      matchLabels:
        fairway.dev/policy: krispr
    parameterNotFoundAction: Allow
