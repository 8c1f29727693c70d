{{- if .Values.env }}
{{- /* A pod with a wrong variable would restart for ever. Helm runs this job first, and changes nothing if it fails. */}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "dmonitor.name" . }}-check-env
  labels: {{ include "dmonitor.labels" . }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # A job that has failed stays until the next one, so that its log can be read.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  template:
    metadata:
      # Not the labels of the nodes: the Services and the disruption budget must not count this pod.
      labels: {app.kubernetes.io/name: dmonitor-check-env, app.kubernetes.io/instance: {{ quote .Release.Name }}}
    spec:
      {{- include "dmonitor.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      # It has no volumes: before the installation, none of the chart's Secrets and ConfigMaps exists.
      containers:
        - name: check-env
          {{- include "dmonitor.container" . | nindent 10 }}
          command: [bash, -c]
          # An older image lacks the flag, and must still be installable.
          args:
            - |
              [[ $(dmonitor run --help) == *--check-env* ]] || exit 0
              exec dmonitor run --check-env
          env:
            {{- include "dmonitor.env" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.resources }}
{{- end }}
