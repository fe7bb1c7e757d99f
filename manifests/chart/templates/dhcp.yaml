{{- /*
Renders the pool "dhcp" and its L2Advertisement. They are hooks, because Helm cannot create a custom resource together with
its CRD. They belong to the user afterwards, so missing ones are created only by an installation, or by the upgrade that
turns dhcp.enabled on. A template cannot read earlier values, so objects.yaml annotates the DaemonSet while dhcp.enabled is
off.

Argo CD uses "helm template", in which lookup finds nothing, and it replaces a hook at each sync. So the objects are hooks there
only until the cluster has their CRDs, and then ordinary objects that are never pruned. Their sync wave precedes the DaemonSet's,
because Argo CD waits for every object in the wave of a hook.
*/ -}}
{{- if (.Values.dhcp | default dict).enabled }}
{{- $speakers := lookup "apps/v1" "DaemonSet" .Release.Namespace "speaker" }}
{{- $connected := lookup "v1" "ServiceAccount" .Release.Namespace "" }}
{{- if or .Release.IsInstall (dig "metadata" "annotations" "herald.io/chart-dhcp" "" $speakers) }}
{{- range $kind, $spec := dict "IPAddressPool" "{dhcp: {}}" "L2Advertisement" "{ipAddressPools: [dhcp]}" }}
{{- $defined := $.Capabilities.APIVersions.Has (print "metallb.io/v1beta1/" $kind) }}
{{- if not (and $defined (lookup "metallb.io/v1beta1" $kind $.Release.Namespace "dhcp")) }}
---
apiVersion: metallb.io/v1beta1
kind: {{ $kind }}
metadata:
  name: dhcp
  namespace: {{ $.Release.Namespace | quote }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-wave: "-1"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    {{- if or $connected (not $defined) }}
    helm.sh/hook: post-install,post-upgrade
    argocd.argoproj.io/hook: Sync
    {{- end }}
spec: {{ $spec }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
