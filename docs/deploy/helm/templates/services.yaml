apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "throng.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Keeps the players' addresses, which the limits per address need.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{- include "throng.labels" . | nindent 4 }}
  ports:
    {{- range .Values.service.ports }}
    - {name: client-{{ . }}, port: {{ . }}, targetPort: client}
    {{- end }}
---
# The console, the admin API and the metrics.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-admin
  labels: {{- include "throng.labels" . | nindent 4 }}
spec:
  selector: {{- include "throng.labels" . | nindent 4 }}
  ports:
    - {name: admin, port: 7401, targetPort: admin}
---
# Gives each pod a DNS name, also before it is ready, because it needs its peers to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "throng.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "throng.labels" . | nindent 4 }}
  ports:
    - {name: peer, port: 7402, targetPort: peer}
