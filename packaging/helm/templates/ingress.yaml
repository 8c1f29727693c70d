{{- $ingress := .Values.ingress }}
{{- with compact (list $ingress.host $ingress.publicHost) }}
{{- if eq $ingress.host $ingress.publicHost }}
{{- fail "ingress.publicHost must differ from ingress.host; the page's name has the status pages, too" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "dmonitor.name" $ }}
  labels: {{ include "dmonitor.labels" $ }}
  annotations: {{ toJson $ingress.annotations }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: {{ toJson . }}
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    {{- range . }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ include "dmonitor.name" $ }}, port: {name: {{ eq . $ingress.host | ternary "page" "public" }}}}}
    {{- end }}
{{- end }}
