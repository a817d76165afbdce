{{- with include "throng.moduleDir" . }}
# A cluster keeps its modules across restarts, so new modules must be deployed. The job uploads its
# own copy, because Kubernetes updates the files of running pods only after a delay.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-modules
  annotations:
    {{- if include "throng.modulesDeployed" $ }}
    # This upgrade brings no new modules, so it must not undo a deploy that was made in another way.
    helm.sh/hook: post-install,post-rollback
    {{- else }}
    helm.sh/hook: post-install,post-upgrade,post-rollback
    {{- end }}
    helm.sh/hook-delete-policy: before-hook-creation
    checksum/modules: {{ include "throng.modulesChecksum" $ | quote }}
spec:
  backoffLimit: 4
  template:
    spec:
      restartPolicy: Never
      {{- include "throng.pod" $ | nindent 6 }}
      containers:
        - name: deploy
          args: [script, deploy, {{ quote . }}, --http-addr, "{{ $.Release.Name }}-admin:7401"]
          {{- with $.Values.config.script_entrypoint }}
          env:
            - {name: THRONG_SCRIPT_ENTRYPOINT, value: {{ quote . }}}
          {{- end }}
          # A namespace with a resource quota refuses pods that request nothing.
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {cpu: 1, memory: 1Gi}
          {{- include "throng.container" $ | nindent 10 }}
{{- end }}
