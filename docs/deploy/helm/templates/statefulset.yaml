{{- include "throng.checkUpgrade" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "throng.labels" . | nindent 4 }}
    {{- if include "throng.guarded" . }}
    throng/guarded: "true"
    {{- end }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ .Values.nodes }}
  # A node is not ready without a majority, so the pods must not wait for each other to start.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "throng.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "throng.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ toJson .Values.config | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      # As the container's first process, a node would report a crash as a usage error.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: {{ include "throng.graceSeconds" . }}
      {{- if .Values.separateMachines }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "throng.labels" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "throng.labels" . | nindent 14 }}
      {{- include "throng.pod" . | nindent 6 }}
        - name: config
          configMap:
            name: {{ .Release.Name }}-config
        {{- range $i, $name := .Values.secrets }}
        - name: secret-{{ $i }}
          secret: {secretName: {{ quote $name }}, defaultMode: 0440}
        {{- end }}
      containers:
        - name: throng
          args: [serve]
          # Shows in the pod's status why a node has exited, such as an upgrade that cannot roll.
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- if not (hasKey .Values.config "zone") }}
            # Kubernetes 1.35 copies this label from the pod's machine. Without it, the zone is empty.
            - name: THRONG_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- end }}
            - name: THRONG_CONFIG
              value: /etc/throng/$(POD_NAME).yaml
            {{- with .Values.publicURL }}
            - name: THRONG_PUBLIC_URL
              value: {{ print . (include "throng.podPath" "$(POD_NAME)") | quote }}
            {{- end }}
          {{- with .Values.envSecret }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          ports:
            - {name: client, containerPort: 7400}
            - {name: admin, containerPort: 7401}
            - {name: peer, containerPort: 7402}
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          # Passes once the node has caught up, which lets an upgrade stop the next one.
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 5
            timeoutSeconds: 3
            successThreshold: 2
          resources: {{ toJson .Values.resources }}
          {{- include "throng.container" . | nindent 10 }}
            - {name: config, mountPath: /etc/throng, readOnly: true}
            - {name: data, mountPath: /var/lib/throng}
            {{- range $i, $name := .Values.secrets }}
            - {name: secret-{{ $i }}, mountPath: /secrets/{{ $name }}, readOnly: true}
            {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "throng.claimSize" . }}
