{{- /*
Takes the final DaemonSet, and renders a line for each problem that would keep its pods from starting in any cluster.
*/ -}}
{{- define "herald.podProblems" -}}
{{- $pod := .spec.template.spec }}
{{- $labels := .spec.template.metadata.labels }}
{{- if ($pod.securityContext).runAsNonRoot }}
speaker.securityContext.runAsNonRoot is true, but Kubernetes grants the capability NET_RAW only to root: remove it
{{- end }}
{{- range ($pod.securityContext).sysctls }}
{{- if regexMatch "^net[./]" (toString .name) }}
speaker.securityContext.sysctls has {{ .name }}, which a pod on the host network cannot set: set it on the nodes
{{- end }}
{{- end }}
{{- range $name, $value := .spec.selector.matchLabels }}
{{- if ne (get $labels $name) $value }}
speaker.labels changes {{ $name }}, by which the DaemonSet finds its pods: remove that label
{{- end }}
{{- end }}
{{- if ne (get $pod.nodeSelector "kubernetes.io/os") "linux" }}
speaker.nodeSelector changes kubernetes.io/os, but speakers run only on linux: remove that label
{{- end }}
{{- $names := list }}
{{- $ports := dict }}
{{- range $container := $pod.containers }}
{{- if has .name $names }}
speaker.extraContainers repeats the name {{ .name }}: choose another
{{- else if not (and .name .image) }}
speaker.extraContainers has an incomplete container: give it a name and an image
{{- else if include "herald.imageProblem" . }}
{{- include "herald.imageProblem" . }}
{{- else if eq .name "speaker" }}
{{- range $probe := list "startupProbe" "livenessProbe" }}
{{- if gt (int (get $container $probe | default dict).successThreshold) 1 }}
speaker.{{ $probe }}.successThreshold must be 1 in Kubernetes: remove it
{{- end }}
{{- end }}
{{- range $name, $limit := .resources.limits }}
{{- $request := get $container.resources.requests $name }}
{{- if and $limit $request (include "herald.less" (list $limit $request)) }}
speaker.resources.requests.{{ $name }} is {{ $request }}, more than the limit of {{ $limit }}: raise speaker.resources.limits.{{ $name }} too
{{- end }}
{{- end }}
{{- end }}
{{- $names = append $names .name }}
{{- range .ports }}
{{- $port := printf "%v/%s" .containerPort (.protocol | default "TCP") }}
{{- if and (hasKey $ports $port) (ne (toString $container.name) "speaker") }}
speaker.extraContainers: {{ $container.name }} uses the port {{ $port }} of {{ get $ports $port }}: choose another
{{- end }}
{{- $_ := set $ports $port $container.name }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Takes a container, and renders a line if its image is invalid. */ -}}
{{- define "herald.imageProblem" -}}
{{- if regexMatch "://|:@|:[^/@]*:[^/]*$" (toString .image) }}
the container {{ .name }} has the invalid image {{ .image }}: put only the registry and path into image.repository, and TAG or TAG@DIGEST into image.tag
{{- end }}
{{- end }}

{{- /* Renders notes about values with which the pods start only if the cluster or a post-renderer provides something. */ -}}
{{- define "herald.startNotes" -}}
{{- $speaker := .Values.speaker }}
{{- $settings := include "herald.settings" . | fromYaml }}
{{- $context := $speaker.securityContext | default dict }}
{{- if $context.runAsUser }}
Without effect, since Herald's containers must run as root: speaker.securityContext.runAsUser
{{- end }}
{{- range $field, $_ := pick $context "allowPrivilegeEscalation" "capabilities" "privileged" "procMount" "readOnlyRootFilesystem" }}
WARNING: speaker.securityContext.{{ $field }} is not a field of a pod, so the API server drops or refuses it. Remove it; Herald's containers are already restricted.
{{- end }}
{{- if not (has (get ($speaker.nodeSelector | default dict) "kubernetes.io/arch") (list "" "amd64" "arm64")) }}
WARNING: speaker.nodeSelector selects an architecture for which Herald has no image. Select amd64 or arm64.
{{- end }}
{{- range $name, $port := include "herald.ports" . | fromYaml }}
{{- if or (lt (int $port) 1024) (has $port (list "2379" "2380" "6443" "10248" "10249" "10250" "10256" "10257" "10259")) }}
WARNING: {{ $name }} is {{ $port }}, which is privileged or belongs to Kubernetes, so a speaker probably cannot listen on it. Choose another port.
{{- end }}
{{- end }}
{{- range $name, $path := pick $settings "HERALD_ENCRYPTION_FOLDER" "HERALD_KUBERNETES_KUBECONFIG" "HERALD_METRICS_TLS_FOLDER" }}
{{- if $path }}
WARNING: settings.{{ $name }} is {{ quote $path }}, but the chart mounts nothing there. Add a volume with a post-renderer, or remove the setting.
{{- end }}
{{- end }}
{{- if not (has (get $settings "HERALD_NETWORK_BIND_HOST") (list "" "0.0.0.0" "::")) }}
WARNING: settings.HERALD_NETWORK_BIND_HOST applies to all nodes, but each speaker must listen on its own node's address. Remove it.
{{- end }}
{{- range $speaker.extraContainers }}
{{- range .volumeMounts }}
{{- if not (or (has .name (list "tmp" "state" "settings")) (and $speaker.frr.enabled (eq (toString .name) "frr"))) }}
WARNING: speaker.extraContainers mounts the volume {{ quote .name }}, which the pod lacks. Add it with a post-renderer, or remove the mount.
{{- end }}
{{- end }}
{{- end }}
{{- $needs := dict
  "the ServiceAccount exists (speaker.serviceAccount.create)" (not $speaker.serviceAccount.create)
  "you grant them the roles of manifests/base/rbac (rbac.create)" (not .Values.rbac.create)
  "the RuntimeClass exists, and allows the host network (speaker.runtimeClassName)" $speaker.runtimeClassName
  "the PriorityClass exists (speaker.priorityClassName)" (not (has ($speaker.priorityClassName | default "") (list "" "system-node-critical" "system-cluster-critical")))
  "every node already has the image (speaker.image.pullPolicy)" (eq (toString $speaker.image.pullPolicy) "Never")
  "the kubelets allow the sysctls (speaker.securityContext.sysctls)" $context.sysctls
  "every node has the profile (speaker.securityContext)" (or ($context.appArmorProfile).localhostProfile ($context.seccompProfile).localhostProfile) }}
{{- range $condition, $applies := $needs }}
{{- if $applies }}
The speakers start only if {{ $condition }}.
{{- end }}
{{- end }}
{{- end }}
