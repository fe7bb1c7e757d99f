{{- /*
Renders the permission to mark pods on dead nodes as not ready, and the admission policy that restricts it. The permission
must never exist without the policy. So the policy, which has no effect alone, is annotated to be kept, and the
ClusterRoleBinding is a hook, which is applied after all other objects.

An object that a hook has created can be deleted only by Helm itself, through a second hook of the same name. Tools that use
"helm template" reject such duplicates and never prune hooks. For those tools the ClusterRole is an ordinary object, so they
revoke the permission by pruning it.
*/ -}}
{{- $rbac := "rbac.authorization.k8s.io/v1" }}
{{- $both := list "ClusterRole" "ClusterRoleBinding" }}
{{- $account := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "herald.account" .) }}
{{- if include "herald.withdraws" . }}
{{- range splitList "\n---\n" (.Files.Get "objects/dead-endpoints-policy.yaml") }}
{{- $object := . | replace "system:serviceaccount:herald-system:speaker" $account | fromYaml }}
{{- $_ := set $object.metadata.annotations "helm.sh/resource-policy" "keep" }}
---
{{ toYaml $object }}
{{- end }}
{{- if .Values.rbac.create }}
{{- /*
Detect whether Helm is connected to a cluster. lookup finds nothing in "helm template" and "helm upgrade --dry-run". An
upgrade keeps the ClusterRole a hook even then, because the dry run would refuse to adopt a hook's object.
*/}}
{{- $connected := lookup $rbac "ClusterRole" "" "cluster-admin" }}
{{- $hooks := ternary $both (list "ClusterRoleBinding") (or (not (empty $connected)) .Release.IsUpgrade) }}
{{- include "herald.permission" (list . $hooks "post-install,post-upgrade,post-rollback" "before-hook-creation") }}
{{- if $connected }}
{{- include "herald.permission" (list . $both "pre-delete" "before-hook-creation,hook-succeeded") }}
{{- end }}
{{- end }}
{{- else if lookup $rbac "ClusterRoleBinding" "" "herald-dead-endpoints" }}
{{- include "herald.permission" (list . $both "post-upgrade" "before-hook-creation,hook-succeeded") }}
{{- end }}

{{- /*
Renders the ClusterRole and its binding. The argument is a list: the root context, the kinds to render as hooks, the hooks'
events, and their delete policy.
*/ -}}
{{- define "herald.permission" }}
{{- $root := index . 0 }}
{{- $hooks := index . 1 }}
{{- $annotations := dict "helm.sh/hook" (index . 2) "helm.sh/hook-delete-policy" (index . 3) }}
{{- range splitList "\n---\n" ($root.Files.Get "objects/dead-endpoints-right.yaml") }}
{{- $object := fromYaml . }}
{{- if has $object.kind $hooks }}
{{- $_ := set $object.metadata "annotations" $annotations }}
{{- end }}
{{- range $object.subjects }}
{{- $_ := set . "namespace" $root.Release.Namespace }}
{{- $_ := set . "name" (include "herald.account" $root) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
