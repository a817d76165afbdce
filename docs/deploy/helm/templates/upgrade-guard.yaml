{{- if include "throng.guarded" . }}
{{- $pods := list }}
{{- range until (int .Values.nodes) }}
{{- $pods = append $pods (printf "%s-%d" $.Release.Name .) }}
{{- end }}
{{- range $kind := list "Pod" "StatefulSet" }}
{{- $name := printf "throng.%s.%s.%s" $.Release.Namespace $.Release.Name (lower $kind) }}
---
# Kubernetes restarts the next pod of a parallel StatefulSet even while another pod is down. This
# policy refuses that deletion, and the controller retries until the cluster is whole again.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "throng.labels" $ | nindent 4 }}
spec:
  paramKind: {apiVersion: {{ eq $kind "Pod" | ternary "v1" "apps/v1" }}, kind: {{ $kind }}}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}
    objectSelector:
      matchLabels: {{- include "throng.labels" $ | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
    # The controller may run as an ordinary user. Unlike kubectl, it sets no propagation policy.
    - name: by-the-controller
      expression: >-
        !has(request.options.propagationPolicy) &&
        request.userInfo.username.matches('^system:.*(statefulset-controller|controller-manager)$|^[^:]*$')
    - name: running-node
      expression: >-
        oldObject.metadata.name in {{ toJson $pods }} &&
        oldObject.status.phase == 'Running' && !has(oldObject.metadata.deletionTimestamp)
  validations:
    {{- if eq $kind "Pod" }}
    # Evaluated once for each pod that exists.
    - expression: >-
        params.metadata.name == oldObject.metadata.name ||
        !(params.metadata.name in {{ toJson $pods }}) ||
        !has(params.metadata.deletionTimestamp) &&
        params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      messageExpression: >-
        'the upgrade waits until ' + params.metadata.name + ' is ready; delete it if it needs the new version'
    {{- else }}
    # The count also covers a pod that is missing, or so new that the other policy cannot see it yet.
    - expression: >-
        !oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.uid == params.metadata.uid) ||
        params.status.?readyReplicas.orValue(0) >= params.spec.replicas -
        (oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True') ? 0 : 1)
      message: the upgrade waits until all other pods are ready; delete any that need the new version
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "throng.labels" $ | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  paramRef:
    namespace: {{ quote $.Release.Namespace }}
    # Otherwise the pods would outlive their StatefulSet.
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        {{- include "throng.labels" $ | nindent 8 }}
        {{- if eq $kind "StatefulSet" }}
        # The API server may keep an outdated copy from a time when the guard was off.
        throng/guarded: "true"
        {{- end }}
{{- end }}
{{- end }}
