{{- $name := include "dmonitor.name" . }}
{{- $labels := include "dmonitor.labels" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{ $labels }}
spec:
  clusterIP: None
  # The nodes have to find each other before any of them can be ready.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: cluster, port: 2929, targetPort: cluster}
    - {name: clients, port: 4222, targetPort: clients}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  selector: {{ $labels }}
  ports:
    - {name: page, port: 8080, targetPort: page}
    - {name: public, port: 8081, targetPort: public}
{{- if .Values.probers.serviceType }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-probers
  labels: {{ $labels }}
  annotations: {{ toJson .Values.probers.annotations }}
spec:
  type: {{ .Values.probers.serviceType }}
  # A node without a majority still needs the votes of remote probers.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: clients, port: 4222, targetPort: clients}
{{- end }}
