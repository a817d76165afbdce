{{- $ingress := .Values.ingress | default dict }}
{{- if and $ingress.className (not .Values.publicURL) }}
{{- fail "ingress.className needs publicURL, such as wss://game.example" }}
{{- end }}
{{- if and $ingress.tlsSecret (not (hasPrefix "wss://" (toString .Values.publicURL))) }}
{{- fail "ingress.tlsSecret needs a publicURL that starts with wss://" }}
{{- end }}
{{- if .Values.publicURL }}
{{- $pods := list }}
{{- range until (int .Values.nodes) }}
{{- $pods = append $pods (printf "%s-%d" $.Release.Name .) }}
{{- end }}
{{- $port := first .Values.service.ports }}
{{- range $pods }}
---
# Leads to the client port of one pod, and nowhere while that pod is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ . }}
  labels: {{- include "throng.labels" $ | nindent 4 }}
spec:
  selector: {{- include "throng.labels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ . }}
  ports:
    - {name: client, port: {{ $port }}, targetPort: client}
{{- end }}
{{- if $ingress.className }}
{{- $host := (urlParse .Values.publicURL).hostname }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "throng.labels" . | nindent 4 }}
  annotations: {{ $ingress.annotations | default dict | toJson }}
spec:
  ingressClassName: {{ quote $ingress.className }}
  {{- with $ingress.tlsSecret }}
  tls:
    - {hosts: [{{ quote $host }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          {{- range $pods }}
          - path: {{ include "throng.podPath" . }}
            pathType: Exact
            backend:
              service: {name: {{ . }}, port: {number: {{ $port }}}}
          {{- end }}
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ .Release.Name }}, port: {number: {{ $port }}}}
{{- end }}
{{- end }}
