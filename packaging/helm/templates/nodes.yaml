{{- $name := include "dmonitor.name" . }}
{{- $labels := include "dmonitor.labels" . }}
{{- include "dmonitor.checkPending" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-nodes
  labels: {{ $labels }}
data:
  nodes.txt: {{ include "dmonitor.nodes" . | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ $labels }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # The first pod isn't ready before the others run. Upgrades still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 30 # A pod that has lost its volume is ready before it has its copies.
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- include "dmonitor.pod" . | nindent 6 }}
      automountServiceAccountToken: {{ not (empty (include "dmonitor.account" .)) }}
      {{- with include "dmonitor.account" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- if .Values.oneMachineEach }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {{ $labels }}}}
      {{- end }}
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - {topologyKey: {{ . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ $labels }}}}
        {{- end }}
      containers:
        - name: dmonitor
          {{- include "dmonitor.container" . | nindent 10 }}
          args: [run]
          env:
            {{- include "dmonitor.env" . | nindent 12 }}
          ports:
            - {name: cluster, containerPort: 2929}
            - {name: clients, containerPort: 4222}
            - {name: page, containerPort: 8080}
            - {name: public, containerPort: 8081}
          # Strict: an upgrade goes on only when this node can store and notify. A restart wouldn't help a node that waits, so it has a day.
          startupProbe: {httpGet: {path: /readyz, port: page}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 17280}
          # Lenient: the page and the beats of jobs are needed most when something else fails, such as the mail server.
          readinessProbe: {httpGet: {path: /servingz, port: public}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /healthz, port: public}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/dmonitor}
            - {name: tmp, mountPath: /tmp}
            - {name: node, mountPath: /etc/dmonitor, readOnly: true}
            - {name: secrets, mountPath: /etc/dmonitor/secrets.d, readOnly: true}
            {{- range $group, $_ := .Values.discover }}
            - {name: {{ include "dmonitor.groupVolume" $group }}, mountPath: /etc/dmonitor/groups.d/{{ $group }}, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: node
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: {name: {{ $name }}-nodes}
              - {{ include "dmonitor.key" . }}
        - name: secrets
          secret: {secretName: {{ .Values.secretsFrom | default (print $name "-secrets") | quote }}, optional: true, defaultMode: 288}
        {{- range $group, $_ := .Values.discover }}
        {{- $volume := include "dmonitor.groupVolume" $group }}
        - {name: {{ $volume }}, configMap: {name: {{ $name }}-{{ $volume }}, defaultMode: 365}} # 0555
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
