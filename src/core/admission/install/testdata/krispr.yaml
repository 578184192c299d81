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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fairway-admission
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - ""
          - admissionregistration.k8s.io
        operations:
          - CREATE
          - UPDATE
        resources:
          - mutatingwebhookconfigurations
          - secrets
          - configmaps
        apiVersions:
          - v1
  matchConditions:
    - name: account
      expression: request.userInfo.username == "system:serviceaccount:fairway-system:fairway-admission"
  variables:
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
  validations:
    - expression: request.resource.group == "" || [variables.before.metadata, variables.after.metadata].all(m, m.all(k, k in ["labels","annotations","generation","managedFields","resourceVersion"] || variables.before.metadata[?k] == variables.after.metadata[?k])) && [variables.before.metadata.?labels.orValue({}), variables.after.metadata.?labels.orValue({})].all(m, m.all(k, variables.before.metadata.?labels.orValue({})[?k] == variables.after.metadata.?labels.orValue({})[?k])) && [variables.before.metadata.?annotations.orValue({}), variables.after.metadata.?annotations.orValue({})].all(m, m.all(k, variables.before.metadata.?annotations.orValue({})[?k] == variables.after.metadata.?annotations.orValue({})[?k])) && ("fairway.dev/webhooks" in variables.after.metadata.?annotations.orValue({}) || variables.after.?webhooks.orValue([]).size() == variables.before.?webhooks.orValue([]).size()) && variables.after.?webhooks.orValue([]).all(w, variables.before.?webhooks.orValue([]).exists(o, [w, o].all(m, m.all(k, k in ["clientConfig"] || w[?k] == o[?k])) && [w.clientConfig, o.clientConfig].all(m, m.all(k, k in ["caBundle"] || w.clientConfig[?k] == o.clientConfig[?k]))) || "fairway.dev/webhooks" in variables.after.metadata.?annotations.orValue({}) && w.clientConfig.?service.?name.orValue("") == "fairway-admission" && w.clientConfig.?service.?namespace.orValue("") == "fairway-system" && w.?rules.orValue([]).all(r, r.operations == ["CREATE"] && r.resources == ["pods"]) && w.?namespaceSelector.?matchExpressions.orValue([]).exists(e, e.key == "kubernetes.io/metadata.name" && e.operator == "NotIn" && ["kube-system","kube-public","kube-node-lease","local-path-storage","fairway-system"].all(n, n in e.values)))
      message: only the caBundle of webhooks may change, and webhooks that fairway.dev/webhooks declares
      reason: Forbidden
    - expression: '!(request.resource.resource == "secrets") || variables.after.type == "Opaque"'
      message: a Secret must have the type Opaque
      reason: Forbidden
    - expression: '!(request.resource.group == "") || variables.after.metadata.name == (request.resource.resource == "secrets" ? "fairway-admission-ca" : "fairway-first-sights") && variables.after.metadata.?labels.?owner.orValue("") != "helm"'
      message: a Secret or ConfigMap must have its usual name, and not the label owner=helm
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fairway-admission
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  policyName: fairway-admission
  validationActions:
    - Deny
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
      - controllerrevisions
    verbs:
      - list
      - watch
  - apiGroups:
      - batch
    resources:
      - jobs
      - cronjobs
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
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - mutatingwebhookconfigurations
    resourceNames:
      - fairway-1-krispr
    verbs:
      - get
      - patch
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
  name: fairway-admission-events
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - events.k8s.io
    resources:
      - events
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-events
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-events
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-pods
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-pods
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-pods
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-gateways
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - gateways
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-gateways
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-gateways
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fairway-admission-mesh
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - upgrades.fairway.dev
    resources:
      - meshes
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fairway-admission-mesh
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fairway-admission-mesh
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
  name: fairway-admission-sights
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - fairway-first-sights
    verbs:
      - list
      - watch
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fairway-admission-sights
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fairway-admission-sights
subjects:
  - kind: ServiceAccount
    name: fairway-admission
    namespace: fairway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: fairway-admission-certificates
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - fairway-admission-ca
    verbs:
      - get
      - update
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
      - fairway-admission
    verbs:
      - get
      - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fairway-admission-certificates
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fairway-admission-certificates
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
apiVersion: v1
kind: Service
metadata:
  name: fairway-admission
  namespace: fairway-system
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
spec:
  selector:
    app.kubernetes.io/name: fairway-admission
  ports:
    - name: https-webhook
      port: 443
      targetPort: webhook
      protocol: TCP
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
            - --listen=:8443
            - --metrics=:9090
            - --namespace=fairway-system
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=512 --max-semi-space-size=8 --v8-pool-size=1
          ports:
            - name: webhook
              containerPort: 8443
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
kind: MutatingWebhookConfiguration
metadata:
  name: fairway-1-krispr
  labels:
    app.kubernetes.io/name: fairway-admission
    app.kubernetes.io/part-of: fairway
    app.kubernetes.io/component: krispr
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
  - name: krispr.fairway.dev
    clientConfig:
      service:
        namespace: fairway-system
        name: fairway-admission
        path: /krispr
        port: 443
    admissionReviewVersions:
      - v1
    rules:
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
    failurePolicy: Ignore
    timeoutSeconds: 2
    sideEffects: NoneOnDryRun
    reinvocationPolicy: Never
