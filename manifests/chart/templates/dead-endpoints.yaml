{{- /*
Renders the permission to mark pods on dead nodes as not ready, and the admission policy that restricts it. All are ordinary
objects, so that Flux and Argo CD repair and prune them. The policy is annotated to be kept, so the permission never outlives
it. Argo CD creates the policy first, because of its sync wave.

Helm creates the policy a moment after the permission. That is safe unless speakers already run, so in that case a missing
policy is a hook, which Helm applies first. The hook has Helm's ownership metadata, so that the next upgrade adopts it.
*/ -}}
{{- if include "herald.withdraws" . }}
{{- $account := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "herald.account" .) }}
{{- $speakers := lookup "apps/v1" "DaemonSet" .Release.Namespace "speaker" }}
{{- range splitList "\n---\n" (.Files.Get "objects/dead-endpoints-policy.yaml") }}
{{- $object := . | replace "system:serviceaccount:herald-system:speaker" $account | fromYaml }}
{{- $_ := set $object.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- if and $speakers (not (lookup $object.apiVersion $object.kind "" $object.metadata.name)) }}
{{- $_ := set $object.metadata.annotations "helm.sh/hook" "pre-install,pre-upgrade" }}
{{- $_ := set $object.metadata.annotations "meta.helm.sh/release-name" $.Release.Name }}
{{- $_ := set $object.metadata.annotations "meta.helm.sh/release-namespace" $.Release.Namespace }}
{{- $_ := set $object.metadata.labels "app.kubernetes.io/managed-by" "Helm" }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- if .Values.rbac.create }}
{{- /* The permission has its own name in the chart, because Helm refuses to adopt the objects that the hooks below remove. */}}
{{- range .Files.Get "objects/dead-endpoints-right.yaml" | replace "name: herald-dead-endpoints" "name: herald-mark-pods" | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- range $object.subjects }}
{{- $_ := set . "namespace" $.Release.Namespace }}
{{- $_ := set . "name" (include "herald.account" $) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Removes the permission herald-dead-endpoints, which the plain manifests and the hooks of charts up to 0.7.0 create. It belongs
to no release, so Helm can delete it only through a hook of the same name. These hooks grant nothing. Argo CD has to run
them too, because it prunes neither an earlier hook nor an object that the chart tells it to skip.
*/ -}}
{{- if and .Values.rbac.create (include "herald.hasPolicies" .) }}
{{- range splitList "\n---\n" (.Files.Get "objects/dead-endpoints-right.yaml") }}
{{- $object := omit (fromYaml .) "rules" "subjects" }}
{{- $_ := set $object.metadata "annotations" (dict
  "helm.sh/hook" "pre-install,pre-upgrade,pre-rollback"
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
