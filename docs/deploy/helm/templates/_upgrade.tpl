{{/*
With --reuse-values, Helm ignores values.yaml, and keeps the values of the chart that was first
installed. A value that an earlier chart did not have therefore needs a default in the template too.
*/}}

{{/* Not empty if the release includes the policies in upgrade-guard.yaml. */}}
{{- define "throng.guarded" -}}
{{- if eq (.Values.upgradeGuard | default "policy") "policy" }}
{{- if semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version }}true{{ end }}
{{- end }}
{{- end }}

{{/*
Refuses to upgrade a degraded cluster unless its policies are in force. New policies would come too
late for the first pod, because Helm creates them after it updates the StatefulSet.
*/}}
{{- define "throng.checkUpgrade" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $ready := dig "status" "readyReplicas" 0 $live | int }}
{{- $wanted := min .Values.nodes (dig "spec" "replicas" 0 $live) | int }}
{{- if and (gt $ready 0) (lt $ready $wanted) (ne (toString .Values.upgradeGuard) "none") }}
{{- if not (and (include "throng.guarded" .) (include "throng.policiesInForce" .)) }}
{{- fail (printf "only %d of %d pods are ready, so restarting another could stop the cluster: repair them first, or set upgradeGuard=none to upgrade anyway. If a pod's log says to stop all nodes and start them with the new binary, run: kubectl -n %s delete pods -l app.kubernetes.io/instance=%s" $ready $wanted .Release.Namespace .Release.Name) }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Not empty if the policies exist. The API server takes a second or so to load a policy, so this polls
until the policy is three seconds old.
*/}}
{{- define "throng.policiesInForce" -}}
{{- $name := printf "throng.%s.%s.pod" .Release.Namespace .Release.Name }}
{{- range until 5000 }}
{{- $binding := lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" $name }}
{{- if not $binding }}{{ break }}{{ end }}
{{- $loaded := toDate "2006-01-02T15:04:05Z07:00" $binding.metadata.creationTimestamp | dateModify "3s" }}
{{- if $loaded.Before now }}true{{ break }}{{ end }}
{{- end }}
{{- end }}

{{/* The checksum of a ConfigMap's files. */}}
{{- define "throng.filesChecksum" -}}
{{- list (.data | default dict) (.binaryData | default dict) | toJson | sha256sum }}
{{- end }}

{{/* Identifies the modules that the job deploys: the ConfigMap's files, or a path in an image. */}}
{{- define "throng.modulesChecksum" -}}
{{- $source := list .Values.image .Values.modules.path }}
{{- with .Values.modules.configMap }}
{{- $source = include "throng.filesChecksum" (lookup "v1" "ConfigMap" $.Release.Namespace .) }}
{{- end }}
{{- list $source .Values.config.script_entrypoint | toJson | sha256sum }}
{{- end }}

{{/*
Not empty if the last job has deployed the same modules. Helm keeps that job until the next one runs.
*/}}
{{- define "throng.modulesDeployed" -}}
{{- $job := lookup "batch/v1" "Job" .Release.Namespace (printf "%s-modules" .Release.Name) }}
{{- $same := eq (dig "metadata" "annotations" "checksum/modules" "" $job) (include "throng.modulesChecksum" .) }}
{{- with .Values.modules.configMap }}
{{- /* An upgrade that ended before its job may have restarted a pod, which deployed other files. */}}
{{- $files := lookup "v1" "ConfigMap" $.Release.Namespace . }}
{{- $copy := lookup "v1" "ConfigMap" $.Release.Namespace (printf "%s-modules-copy" $.Release.Name) }}
{{- $same = and $same (eq (include "throng.filesChecksum" $files) (include "throng.filesChecksum" $copy)) }}
{{- end }}
{{- if and $same (dig "status" "succeeded" 0 $job) }}true{{ end }}
{{- end }}

{{/* The size in the claim template, which Kubernetes does not allow to change. */}}
{{- define "throng.claimSize" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- range dig "spec" "volumeClaimTemplates" list $live }}
{{- .spec.resources.requests.storage }}
{{- else }}
{{- .Values.storage.size }}
{{- end }}
{{- end }}

{{/* The node's shutdown_timeout in seconds, rounded up, plus time for the process to exit. */}}
{{- define "throng.graceSeconds" -}}
{{- $timeout := .Values.config.shutdown_timeout | default "60s" | toString }}
{{- $start := toDate "2006" "2000" }}
{{- $end := dateModify $timeout $start }}
{{- if not ($end.After $start) }}
{{- fail (printf "config.shutdown_timeout must be a positive duration such as 90s, not %q" $timeout) }}
{{- end }}
{{- sub ($end | dateModify "5999ms" | unixEpoch) (unixEpoch $start) }}
{{- end }}
