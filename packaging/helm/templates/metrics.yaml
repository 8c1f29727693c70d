{{- with .Values.metrics.tokenSecret }}
{{- /* Pods, not a Service: each has its own metrics, and one that isn't ready is the most interesting. */}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "dmonitor.name" $ }}
  labels: {{ merge (include "dmonitor.labels" $ | fromYaml) $.Values.metrics.labels | toJson }}
spec:
  # The job is then called dmonitor, as in the alert rules.
  jobLabel: app.kubernetes.io/name
  selector: {matchLabels: {{ include "dmonitor.labels" $ }}}
  podMetricsEndpoints:
    - port: page
      path: /metrics
      authorization: {credentials: {name: {{ quote . }}, key: token}}
{{- end }}
