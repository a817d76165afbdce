# Any two nodes may hold a majority of some shard's replicas, however large the cluster is.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "throng.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "throng.labels" . | nindent 6 }}
