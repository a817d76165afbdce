# https://github.com/thronggrid/throng/blob/main/docs/deploy/kubernetes.md explains how to install, upgrade and resize the cluster.

# The image that `make image` builds, as you named it in your registry. A new image restarts the
# pods one at a time. To skip a release, delete all pods while Helm waits.
image: throng:latest
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes. Drain a node before you lower this, and remove it afterwards.
nodes: 3

# Makes the first pod create the cluster if all pods are new.
bootstrap: false

# The Secret with the files from `throng keys`. All its entries appear as files in /keys.
keysSecret: throng-keys

# More Secrets, such as a certificate from cert-manager. Each appears as files in /secrets/NAME.
secrets: []

# A Secret with environment variables, such as THRONG_DATABASE_URL.
envSecret: ""

# Keys of throng.yaml, such as api_key. A change restarts the pods one at a time.
config: {}

# What stops an upgrade from restarting a pod while another is down.
#   policy: admission policies check before each restart. Installing them needs cluster-wide rights.
#   start:  `helm upgrade` checks only once, when it starts.
#   none:   nothing.
upgradeGuard: policy

# Server code, which an installation, a rollback, or an upgrade that changes it deploys. Set at most one of these.
modules:
  # A ConfigMap with the files.
  configMap: ""
  # A directory in the image, for modules that have subdirectories or exceed a ConfigMap's 1 MiB.
  path: ""

# The Service for players. Each port serves all client protocols: REST, WebSocket and gRPC.
service:
  type: ClusterIP
  ports: [7400] # [7349, 7350] for a game that was shipped for Nakama
  annotations: {}

# The address of your ingress as players dial it, without a path, such as wss://game.example. Each pod
# then gets a URL below it and its own Service, so that players can move to the pod of their match.
publicURL: ""

# An Ingress for publicURL, which is created if className is set.
ingress:
  className: ""
  # The Secret with the host's certificate.
  tlsSecret: ""
  annotations: {}

# Each node's volume. After the installation, the class is fixed and volumes are resized by hand.
storage:
  size: 20Gi
  className: ""

# A node rejects new data when it uses 80 % of the memory limit.
resources:
  requests: {cpu: 1, memory: 4Gi}
  limits: {memory: 4Gi}

# Whether each node needs a machine of its own. Turn this off only for testing.
separateMachines: true
nodeSelector: {}
tolerations: []
podAnnotations: {}
