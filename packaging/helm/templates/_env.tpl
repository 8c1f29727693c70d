{{/* The variables of the nodes, as the list "env" of a container. */}}
{{- define "dmonitor.env" -}}
{{- $env := dict "DMONITOR_CLIENT_LISTEN" ":4222" "DMONITOR_HTTP_LISTEN" ":8080" "DMONITOR_PUBLIC_LISTEN" ":8081" }}
{{- /* With a name other than localhost, the page may listen beyond loopback, and asks everybody for a login. */}}
{{- $_ := set $env "DMONITOR_HTTP_NAMES" (.Values.ingress.host | default (printf "%s.%s.svc" (include "dmonitor.name" .) .Release.Namespace)) }}
{{- with .Values.ingress.host }}
{{- $_ := set $env "DMONITOR_HTTP_URL" (print "https://" .) }}
{{- end }}
{{- range $variable, $value := .Values.env }}
{{- /* Helm reads all numbers as floats, and would write a million as 1e+06. */}}
{{- $_ := set $env $variable (kindIs "float64" $value | ternary (int64 $value) $value | toString) }}
{{- include "dmonitor.checkVariable" (dict "name" $variable "value" $value "root" $) }}
{{- end }}
{{- $lines := list }}
{{- range $variable, $value := $env }}
{{- $lines = append $lines (printf "- {name: %s, value: %s}" (quote $variable) (quote $value)) }}
{{- end }}
{{- join "\n" $lines }}
{{- end }}

{{/* Fails for a variable that no pod could run with. The program itself judges the values, in the job of check-env.yaml. */}}
{{- define "dmonitor.checkVariable" -}}
{{- $known := append (.root.Files.Lines "variables.txt") "DMONITOR_TOKEN" }}
{{- $text := toString .value }}
{{- $ports := dict "DMONITOR_LISTEN" 2929 "DMONITOR_CLIENT_LISTEN" 4222 "DMONITOR_HTTP_LISTEN" 8080 "DMONITOR_PUBLIC_LISTEN" 8081 }}
{{- if not (hasPrefix "DMONITOR_" (upper .name)) }}
{{- else if not (has .name $known) }}
{{- fail (printf "env: dmonitor has no variable %s; docs/reference/configuration.md and variables.txt in the chart list them" .name) }}
{{- else if and (kindIs "bool" .value) (ne .name "DMONITOR_INSECURE") }}
{{- fail (printf "env: YAML takes the value of %s for %v; write it in quotes, such as \"off\"" .name .value) }}
{{- else if hasKey $ports .name }}
{{- $port := get $ports .name }}
{{- $isDefault := and (eq .name "DMONITOR_LISTEN") (eq $text "") }}
{{- if not (or $isDefault (regexMatch (printf "^(0\\.0\\.0\\.0|\\[::\\])?:%d$" $port) $text)) }}
{{- fail (printf "env: leave out %s; the probes and the Services need port %d on all addresses" .name $port) }}
{{- end }}
{{- else if eq $text "" }}
{{- else if eq .name "DMONITOR_NODE" }}
{{- fail "env: leave out DMONITOR_NODE; it would give all pods the same name" }}
{{- else if .root.Values.extraVolumeMounts }}
{{- else if and (eq .name "DMONITOR_DATA") (not (hasPrefix "/var/lib/dmonitor/" (print $text "/"))) }}
{{- fail "env: leave out DMONITOR_DATA; the pods have their volume at /var/lib/dmonitor" }}
{{- else if and (eq .name "DMONITOR_CONFIG") (ne (clean $text) "/etc/dmonitor") }}
{{- fail "env: leave out DMONITOR_CONFIG; the pods have nodes.txt and the cluster key in /etc/dmonitor" }}
{{- end }}
{{- end }}
