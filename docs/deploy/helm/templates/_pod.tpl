{{/* The labels that select the nodes' pods. */}}
{{- define "throng.labels" -}}
app.kubernetes.io/name: throng
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* A node's peer address, without the pod's name at the start. */}}
{{- define "throng.peerSuffix" -}}
.{{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc:7402
{{- end }}

{{/* The path of a pod's public URL, given the pod's name. */}}
{{- define "throng.podPath" -}}
/pod/{{ . }}
{{- end }}

{{/* The directory of the modules, or nothing if there are none. */}}
{{- define "throng.moduleDir" -}}
{{- if and .Values.modules.configMap .Values.modules.path }}
{{- fail "set only one of modules.configMap and modules.path" }}
{{- end }}
{{- if .Values.modules.configMap }}/modules{{ else }}{{ .Values.modules.path }}{{ end }}
{{- end }}

{{/* Pod settings for both the nodes and the job that deploys modules. More volumes may follow. */}}
{{- define "throng.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 7400
  runAsGroup: 7400
  fsGroup: 7400
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - name: tmp
    emptyDir: {}
  - name: keys
    secret:
      secretName: {{ .Values.keysSecret | quote }}
      defaultMode: 0440
  {{- with .Values.modules.configMap }}
  - name: modules
    configMap:
      {{- /* There is no copy if Helm cannot read the cluster, as under Argo CD. */}}
      {{- if lookup "v1" "ConfigMap" $.Release.Namespace . }}
      name: {{ $.Release.Name }}-modules-copy
      {{- else }}
      name: {{ quote . }}
      {{- end }}
  {{- end }}
{{- end }}

{{/* Container settings for both the nodes and the job. More volume mounts may follow. */}}
{{- define "throng.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  - {name: keys, mountPath: /keys, readOnly: true}
  {{- if .Values.modules.configMap }}
  - {name: modules, mountPath: /modules, readOnly: true}
  {{- end }}
{{- end }}
