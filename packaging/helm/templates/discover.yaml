{{- $name := include "dmonitor.name" . }}
{{- $labels := include "dmonitor.labels" . }}
{{- range $group, $settings := .Values.discover }}
{{- $settings = $settings | default dict }}
{{- $command := "exec dmonitor groups discover kubernetes" }}
{{- range $flag := list "selector" "namespace" }}
{{- with get $settings $flag }}
{{- $command = printf "%s --%s='%s'" $command $flag (replace "'" "'\\''" .) }}
{{- end }}
{{- end }}
---
# The folder of the group {{ $group }}. The job can't apply it, because its list is a program.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-{{ include "dmonitor.groupVolume" $group }}
  labels: {{ $labels }}
data:
  hosts: {{ printf "#!/bin/sh\n%s\n" $command | quote }}
  {{- /* A deleted Ingress stays in the list for up to a minute. Traefik can answer 404 when all pods of a service are dead. */}}
  {{- /* Healthy APIs and allowlists answer / with other 4xx. The rule names no 3xx, so redirects are followed. */}}
  {{- range $test, $text := $settings.tests | default (dict "https" "for: 2m\nargs: [--status, \"200-299,400-403,405-499\"]\n") }}
  {{ quote $test }}: {{ toJson $text }}
  {{- end }}
{{- end }}
{{- if and .Values.discover (not .Values.serviceAccountName) }}
{{- /* All namespaces share the names of these roles. */}}
{{- $role := printf "%s:%s-discover" .Release.Namespace $name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "dmonitor.account" . }}
  labels: {{ $labels }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $role }}
  labels: {{ $labels }}
rules:
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list]}
  - {apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $role }}
  labels: {{ $labels }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "dmonitor.account" . }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
