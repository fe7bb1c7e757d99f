# Alerts for Prometheus (rule_files), under the names and on the metrics that MetalLB's users know.
# Scrape port 8558, path /metrics, of every node: the endpoints of the Service herald-management.
groups:
  - name: herald
    rules:
      - alert: MetalLBStaleConfig
        expr: metallb_k8s_client_config_stale_bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The configuration in the API is invalid, an earlier one is in force
          description: "{{ $labels.instance }}: kubectl get configurationstates in Herald's namespace says why."
      - alert: MetalLBConfigNotLoaded
        expr: metallb_k8s_client_config_loaded_bool == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: No configuration has been loaded yet
          description: "{{ $labels.instance }} has not loaded any configuration for more than a minute."
      - alert: MetalLBAddressPoolExhausted
        expr: metallb_allocator_addresses_in_use_total >= metallb_allocator_addresses_total > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} has no address left
          description: The next Service that needs an address of pool {{ $labels.pool }} stays pending.
      - alert: MetalLBAddressPoolUsage75Percent
        expr: metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 75
        labels:
          severity: info
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
      - alert: MetalLBAddressPoolUsage85Percent
        expr: metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 85
        labels:
          severity: warning
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
      - alert: MetalLBAddressPoolUsage95Percent
        expr: metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 95
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
      - alert: MetalLBBGPSessionDown
        expr: metallb_bgp_session_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: BGP session to {{ $labels.peer }} is down
      - alert: HeraldAddressPoolFillsUp
        expr: herald_pool_exhaustion_seconds < 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Pool {{ $labels.pool }} has no address left in {{ $value | humanizeDuration }}
          description: So it is if the pool fills as in the last hour.
      - alert: HeraldDHCPLeaseExpires
        expr: max by (pool, mac, ip) (herald_dhcp_lease_expiry_timestamp_seconds - herald_dhcp_lease_duration_seconds / 4) < time()
        labels:
          severity: warning
        annotations:
          summary: The DHCP lease of {{ $labels.ip }} is about to expire, or has expired
          description: Herald cannot renew it. Run kubectl herald status, and check the DHCP server.
      - alert: HeraldServiceWithoutAddress
        expr: herald_allocator_services_without_address > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Services wait for an address"
          description: Condition Allocated in the Service's status says why.
      - alert: HeraldAddressWithoutNode
        # Without endpoints there is nothing to announce: a Service scaled to zero is no fault.
        expr: herald_allocator_addresses_without_node{reason!="NoEndpoints"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} addresses are announced by nobody: {{ $labels.reason }}"
          description: Condition Announced in the Service's status says why.
      - alert: HeraldSeveralAnswerers
        # A station counts for 150 s after it was seen. Seen once, in a move, it is no conflict.
        expr: herald_address_answerers > 1
        for: 4m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} stations answer for {{ $labels.ip }}"
          description: Another host has the address, or two speakers do not see each other. The metric herald_address_conflict has the MAC.
      - alert: HeraldNodeCheckFailed
        # Several speakers report the same node. A node that shuts down may fail a check briefly.
        expr: max by (failed_node, check) (herald_node_check_failed) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.failed_node }} fails the {{ $labels.check }} check
          description: It gets no addresses until it passes again. kubectl herald doctor says what to look at.
      - alert: HeraldAllocatorFails
        expr: increase(herald_allocator_failures_total[10m]) >= 3
        labels:
          severity: critical
        annotations:
          summary: The allocator of {{ $labels.instance }} fails again and again
          description: >-
            Addresses are announced as before; new Services get none from this node, and another one is to try.
            The pod is not ready, and the event AllocatorFailed in Herald's namespace says why.
      - alert: HeraldSpeakerStartsOver
        expr: increase(herald_actor_system_starts_total[15m]) >= 6
        labels:
          severity: critical
        annotations:
          summary: A part of the speaker {{ $labels.instance }} fails again and again
          description: It announces what it did, and takes nothing over while it starts. Its log has the reason.
      - alert: HeraldErrors
        expr: sum by (instance, logger) (increase(herald_errors_total[15m])) >= 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} goes on logging errors: {{ $labels.logger }}"
          description: The speaker's log has the reason in its lines of level error.
      - alert: HeraldApiWritesFailing
        expr: herald_api_writes_failing == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The API server refuses the writes of {{ $labels.instance }}
          description: Existing addresses stay announced, but new Services may get none. kubectl herald status shows the server's message.
      - alert: HeraldApiWritesSlow
        expr: herald_api_writes_slow == 1
        for: 10m
        labels:
          severity: info
        annotations:
          summary: Writes of {{ $labels.instance }} to the API server take a second or longer
          description: New Services wait longer for an address. Check the latency of etcd and of the admission webhooks.
      - alert: HeraldNoAllocator
        expr: sum(herald_allocator_holding) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No speaker holds the Lease of the allocator
          description: Addresses are announced as before; new Services get none.
      - alert: HeraldNoSpeaker
        # Every other rule on Herald's metrics needs a running speaker.
        expr: absent(herald_build_info)
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: No speaker of Herald runs, or Prometheus reaches none
          description: No address is announced without a speaker. kubectl herald doctor says why none runs.
      - alert: HeraldSpeakerDown
        # An update of one speaker, or a single crash, ends sooner. The range bridges the times in which a crashing speaker runs.
        expr: >-
          max by (failed_node) (herald_speaker_missing{cause="update"} or max_over_time(herald_speaker_missing{cause="speaker"}[2m]))
        for: 4m
        labels:
          severity: warning
        annotations:
          summary: The speaker on {{ $labels.failed_node }} is down, or keeps crashing
          description: >-
            Other nodes answer for its addresses, if they are eligible. kubectl herald doctor says why it is down. If an update is the
            cause, run kubectl herald undo before any node restarts.
      - alert: HeraldUpdateStopped
        # The range bridges the times in which a crashing pod is ready, or another speaker takes over the reporting.
        expr: max by (updated_node) (max_over_time(herald_update_waiting[2m]))
        for: 7m
        labels:
          severity: critical
        annotations:
          summary: An update of the speakers has stopped at {{ $labels.updated_node }}
          description: >-
            Run kubectl herald undo before any node or kubelet restarts, because Kubernetes then replaces that node's working speaker too.
            kubectl herald doctor says why the update has stopped.
      - alert: HeraldNodeDown
        expr: max by (failed_node) (herald_speaker_missing{cause="node"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.failed_node }} is down
          description: Its addresses have moved to other nodes, if any are eligible. Check the node's power and network.
      - alert: HeraldSpeakerUnreachable
        # The speakers forget a missing one after ten minutes, unless its pod is pending.
        # In a job of another name, the target's earlier metrics identify it.
        expr: up{job="herald"} == 0 or (up == 0 and on (job, instance) max_over_time(herald_build_info[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot reach the speaker {{ $labels.instance }}
          description: The speaker or its node is down, or a firewall blocks its port. Run kubectl herald doctor.
      - alert: HeraldProblem
        # Every speaker reports the excluded codes, and their own alerts name the node.
        expr: max by (instance, code) (herald_problems{severity="error", code!~"NodeDown|SpeakerDown|NodeCheckFailed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports the error {{ $labels.code }}"
          description: kubectl herald status names the object and the fix.
