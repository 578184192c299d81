image:
  repository: "" # required, for example registry.example/fairway
  tag: "" # default: the version of this chart
imagePullSecrets: [] # for example [{name: registry}]

rollouts: "" # content of rollouts.yml: --set-file rollouts=rollouts.yml
fairway: "" # content of fairway.yml, if you have one
lock: "" # content of rollouts.lock, if you have one
existingConfigMap: "" # a ConfigMap with these files, which you update yourself. Set `fairway`, too, if it has `kinds` or `mover`
cluster: "" # the name of this cluster in fairway.yml; required if a cluster there has its own `rollouts`, `exclude` or `proxiesPerMinute`

inject: [] # revisions whose pods Fairway injects, for example [1-26-0]
defaultRevision: "" # the one of them that also serves istio-injection=enabled and sidecar.istio.io/inject=true
everyNamespace: false # inject defaultRevision into pods of all other namespaces, too
uninstallHooks: true # set it to false with Argo CD: the hooks have the names of the injectors, and would replace them

replicaCount: 2
resources: # the server's heap has 512 MB, so the limit must be higher
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 1Gi
nodeSelector: {}
tolerations: []

mover: # it also uses image, imagePullSecrets, cluster, nodeSelector and tolerations. Its pace and ways are in `fairway`
  enabled: false
  dryRun: false # log what it would do, and move nothing
  istioNamespace: istio-system # where istiod runs. It must exist
  proxyImages: [] # for moves in place: allowed images of proxies or their beginnings, for example [docker.io/istio/proxyv2]
  machines: [] # where virtual machines are, for example ["ec2:eu-west-1"]; needs `cluster`
  serviceAccountAnnotations: {} # for rights in a cloud, for example eks.amazonaws.com/role-arn
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi
