{{- if not .Values.existingSecret }}
{{- $name := print (include "dmonitor.name" .) "-key" }}
{{- $key := dig "data" "cluster.key" "" (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- if and (not $key) .Release.IsUpgrade }}
{{- fail (printf "the Secret %s can't be found, and a new cluster key would split the nodes: restore it, or set existingSecret; a dry run needs --dry-run=server" $name) }}
{{- else if not $key }}
{{- /* As "dmonitor keygen": 32 random bytes and three bytes of checksum. Only urlParse can turn hex digits into bytes. */}}
{{- $secret := randBytes 32 | b64dec }}
{{- $sum := print "dmonitor key checksum\x00" $secret | sha256sum | trunc 6 }}
{{- $key = print "dmonitor-key-1-" (print $secret (regexReplaceAll ".." $sum "%$0" | urlParse).path | b32enc) "\n" | b64enc }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{ include "dmonitor.labels" . }}
  annotations:
    # The volumes outlive the release, and what they have is encrypted with this key.
    helm.sh/resource-policy: keep
# Without a connection to Kubernetes, each rendering has another key. Kubernetes then refuses it, and the nodes keep theirs.
immutable: true
data:
  cluster.key: {{ $key }}
{{- end }}
