{{/* The name of the pods, without their numbers. It leaves room for the longest ending, and is a valid name of a node. */}}
{{- define "dmonitor.name" -}}
{{ ternary .Release.Name (print .Release.Name "-dmonitor") (contains "dmonitor" .Release.Name) | replace "." "-" | trunc 45 | trimSuffix "-" }}
{{- end }}

{{/* The labels of the nodes. They have no version, because a new chart alone shall restart no pod. */}}
{{- define "dmonitor.labels" -}}
{app.kubernetes.io/name: dmonitor, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The names at which the nodes are reached, one a line. */}}
{{- define "dmonitor.nodes" -}}
{{- $name := include "dmonitor.name" . -}}
{{- range until (int .Values.replicas) -}}
{{ $name }}-{{ . }}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc
{{ end -}}
{{- end }}

{{/* The cluster key, as a source of a projected volume. */}}
{{- define "dmonitor.key" -}}
secret: {name: {{ .Values.existingSecret | default (print (include "dmonitor.name" .) "-key") | quote }}, items: [{key: cluster.key, path: cluster.key}]}
{{- end }}

{{/* The service account of the nodes. It is empty if they need none. */}}
{{- define "dmonitor.account" -}}
{{ .Values.serviceAccountName | default (empty .Values.discover | ternary "" (print (include "dmonitor.name" .) "-discover")) }}
{{- end }}

{{/* The volume of a group in "discover". The group's own name may be too long for that, or have an underscore. */}}
{{- define "dmonitor.groupVolume" -}}
group-{{ sha256sum . | trunc 10 }}
{{- end }}

{{/* What the nodes' pods and the job's pod have in common. */}}
{{- define "dmonitor.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 12929
  runAsGroup: 12929
  fsGroup: 12929
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
  # Ping needs this. The capability NET_RAW wouldn't help a user other than root.
  sysctls: [{name: net.ipv4.ping_group_range, value: "12929 12929"}]
{{- end }}

{{- define "dmonitor.container" -}}
image: {{ required "image is not set: build one with docker build --target dmonitor, and push it to your registry" .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/*
Before 1.37, Kubernetes replaces one pod and waits until it is ready. That never happens while the other pods are Pending, or keep it off
their machines. Only deleting them helps, which a chart can't do. So Helm fails at once with the remedy, instead of waiting.
*/}}
{{- define "dmonitor.checkPending" -}}
{{- if and (not .Values.oneMachineEach) (semverCompare "<1.37.0-0" .Capabilities.KubeVersion.Version) }}
{{- $name := include "dmonitor.name" . }}
{{- range until (int .Values.replicas) }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
{{- $wantsOwnMachine := dig "spec" "affinity" "podAntiAffinity" "" $pod }}
{{- $hasMachine := dig "spec" "nodeName" "" $pod }}
{{- if and $wantsOwnMachine (not $hasMachine) }}
{{- $remedy := printf "kubectl -n %s delete statefulset %s --cascade=foreground" $.Release.Namespace $name }}
{{- fail (printf "the pod %s-%d is Pending, so Kubernetes would never finish this upgrade. Run this, which keeps the volumes and the key, and upgrade again: %s" $name . $remedy) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
