{{- with .Values.modules.configMap }}
{{- with lookup "v1" "ConfigMap" $.Release.Namespace . }}
# Helm stores this copy with each revision, so that a rollback restores the files.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-modules-copy
  labels: {{- include "throng.labels" $ | nindent 4 }}
data: {{ .data | default dict | toJson }}
binaryData: {{ .binaryData | default dict | toJson }}
{{- end }}
{{- end }}
