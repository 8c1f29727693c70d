{{- if .Values.apply.enabled }}
{{- if not .Values.config }}
{{- fail "config is empty: give it files, or set apply.enabled to false" }}
{{- end }}
{{- $name := include "dmonitor.name" . }}
{{- /* With a new name for each content, the job can't get an older copy from a machine's cache. */}}
{{- $files := printf "%s-config-%s" $name (toJson .Values.config | sha256sum | trunc 10) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $files }}
  labels: {{ include "dmonitor.labels" . }}
# A key can't have / or @, so only the job knows the paths.
data:
  {{- range $path, $text := .Values.config }}
  {{- if regexMatch "(^|/)(\\.|/|$)" $path }}
  {{- fail (printf "config: %q must be a path such as hosts.d/www.example.com/https, in which no name begins with a dot" $path) }}
  {{- else if or (hasPrefix "secrets.d/" $path) (eq $path "cluster.key") }}
  {{- fail (printf "config: %s would be in a ConfigMap; put it into a Secret, and see secretsFrom and existingSecret in values.yaml" $path) }}
  {{- end }}
  file-{{ sha256sum $path | trunc 16 }}: {{ toJson $text }}
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-apply
  labels: {{ include "dmonitor.labels" . }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    # The job stays until the next one, so that its log can be read.
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  template:
    metadata:
      # Not the labels of the nodes: the Services and the disruption budget must not count this pod.
      labels: {app.kubernetes.io/name: dmonitor-apply, app.kubernetes.io/instance: {{ quote .Release.Name }}}
    spec:
      {{- include "dmonitor.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: apply
          {{- include "dmonitor.container" . | nindent 10 }}
          command: [bash, -c]
          # The exit code 3 means that the nodes don't answer yet. After any other, a second attempt would end the same way.
          args:
            - |
              trap 'exit 3' TERM
              cd /config
              apply() {
                sources=$(dmonitor config list --json) || return
                yes={{ if .Values.apply.removeMuch }}--yes{{ end }}
                # A new cluster has nothing to damage, and its Secret may come later.
                grep -Eq '"(checks|recipients)": *[1-9]' <<<"$sources" || yes=--yes
                dmonitor apply . --as helm $yes
              }
              until apply; do
                code=$?
                [ $code = 3 ] || exit $code
                sleep 3
              done
          env:
            - {name: DMONITOR_BUS_URL, value: "nats://{{ include "dmonitor.nodes" . | trim | replace "\n" ":4222,nats://" }}:4222"}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: key, mountPath: /etc/dmonitor, readOnly: true}
            - {name: config, mountPath: /config, readOnly: true}
      volumes:
        - name: key
          projected:
            defaultMode: 288 # 0440
            sources:
              - {{ include "dmonitor.key" . }}
        - name: config
          configMap:
            name: {{ $files }}
            items:
              {{- range $path, $_ := .Values.config }}
              - {key: file-{{ sha256sum $path | trunc 16 }}, path: {{ toJson $path }}}
              {{- end }}
{{- end }}
