# docs/guides/kubernetes.md has examples.

# Such as registry.example.com/dmonitor:1. The chart of a release names the image of that release.
image: ""
imagePullSecrets: []

# The files of the configuration: each path with its text. An edit restarts no pod.
config: {}
#  hosts.d/www.example.com/https: ""
#  alert.d/ops@example.com: ""

apply:
  # false: the chart applies nothing, because the configuration comes from elsewhere.
  enabled: true
  # true: this upgrade may do damage, such as removing many checks, or their recipients. Give it with --set, so that it counts once.
  removeMuch: false

# Groups whose hosts are those of Ingresses and HTTPRoutes. Adding or removing a group restarts the pods, one at a time.
discover: {}
#  all: {}                  # the group @all, with the test https
#  shop:
#    selector: team=shop    # of labels; without it, all
#    namespace: shop        # without it, all
#    tests:                 # without it: https, with "for: 2m", for which a 404 is down
#      health: |
#        url: "https://{{host}}/healthz"
#        for: 2m            # a deleted Ingress stays in the list for up to a minute

# A Secret of yours with the entry cluster.key. Without one, Helm creates a key. With "helm template" or Argo CD you need one.
existingSecret: ""

# A Secret of yours whose entries are the files of secrets.d. The default is the name of the pods and "-secrets". It may come after the
# installation, but before an upgrade that names a new secret.
secretsFrom: ""

replicas: 3
# false: pods may share a machine if they have to, such as in a trial. If pods are Pending already, see the guide.
oneMachineEach: true

storage:
  size: 5Gi
  className: ""

ingress:
  # The name of the page. Without one, no Ingress leads to the page. A change restarts the pods.
  host: ""
  # Another name, with only what needs no login: status pages, and the addresses for jobs. Name it in cluster.yaml as public_url.
  publicHost: ""
  # The Secret with the certificate for these names. Without one, the Ingress controller uses its default certificate.
  tlsSecret: ""
  className: ""
  annotations: {}

probers:
  # LoadBalancer or NodePort: the type of a Service at which remote probers reach port 4222.
  serviceType: ""
  annotations: {}

metrics:
  # A Secret of yours whose entry "token" is the token of a viewer. With it, a PodMonitor lets the Prometheus Operator scrape each pod.
  tokenSecret: ""
  # The labels by which your Prometheus selects PodMonitors, such as release: kube-prometheus-stack.
  labels: {}

# A change of the following values restarts the pods, one at a time.

# More variables, such as DMONITOR_SITE. Helm fails if one has a mistake. Write "on" and "off" in quotes.
env: {}
# Enough for 2,000 checks that are all down. docs/reference/performance.md has other sizes.
resources:
  requests: {cpu: 300m, memory: 512Mi}
nodeSelector: {}
tolerations: []
# The pods get a token for Kubernetes' API only with an account: this one, or else the one that the chart creates for discover.
serviceAccountName: ""
# For what an applied folder must not have: plugins, and programs that list hosts.
extraVolumes: []
extraVolumeMounts: []
