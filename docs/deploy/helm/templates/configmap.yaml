{{- range list "bootstrap" "join" "data_dir" "script_dir" "client_addr" "http_addr" "peer_addr" "advertise_peer_addr" "server_key_file" "token_keys_file" "admin_token_file" "cluster_secret_file" }}
{{- if hasKey $.Values.config . }}
{{- fail (printf "remove config.%s, because the chart sets it" .) }}
{{- end }}
{{- end }}
{{- if hasKey .Values.config "public_url" }}
{{- fail "replace config.public_url with publicURL, because each pod needs its own URL" }}
{{- end }}
{{- $peers := list }}
{{- range until (int .Values.nodes) }}
{{- $peers = append $peers (printf "%s-%d%s" $.Release.Name . (include "throng.peerSuffix" $)) }}
{{- end }}
# Each pod has its own file. Changing `bootstrap` or `nodes` therefore restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-config
  labels: {{- include "throng.labels" . | nindent 4 }}
data:
  {{- range $i, $peer := $peers }}
  {{ $.Release.Name }}-{{ $i }}.yaml: |
    http_addr: ":7401"
    peer_addr: ":7402"
    advertise_peer_addr: {{ $peer }}
    {{- if and $.Values.bootstrap (eq $i 0) }}
    bootstrap: true
    join: {{ toJson $peers }}
    {{- else }}
    join: {{ toJson (without $peers $peer) }}
    {{- end }}
    {{- with include "throng.moduleDir" $ }}
    script_dir: {{ quote . }}
    {{- end }}
    {{- range $key, $value := $.Values.config }}
    {{ $key }}: {{ toJson $value }}
    {{- end }}
  {{- end }}
