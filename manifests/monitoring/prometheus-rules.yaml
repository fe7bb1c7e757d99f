# Alerts for Prometheus (rule_files), under the names and on the metrics that MetalLB's users know.
# Scrape port 8558, path /metrics, of every node, with the token from the Secret herald-token, as pod-monitor.yaml does.
# docs/alerts.md is generated from this file. The annotation "manual" names the page that says more about an alert.
groups:
  - name: herald
    rules:
      - alert: MetalLBStaleConfig
        expr: metallb_k8s_client_config_stale_bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The configuration is invalid, and an earlier one is in use
          description: >-
            The speaker {{ $labels.instance }} cannot use the current configuration. Run `kubectl get configurationstates` in
            Herald's namespace for the reason, and correct the object that it names.
          manual: docs/pools.md#changing-a-pool
      - alert: MetalLBConfigNotLoaded
        expr: metallb_k8s_client_config_loaded_bool == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: No configuration has been loaded yet
          description: >-
            The speaker {{ $labels.instance }} has not loaded any configuration. Run `kubectl herald doctor`, and read the speaker's
            log.
          manual: docs/troubleshooting.md#logs
      - alert: MetalLBAddressPoolExhausted
        expr: >-
          metallb_allocator_addresses_in_use_total >= metallb_allocator_addresses_total > 0
          unless herald_pool_dedicated == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} has no address left
          description: >-
            The next Service that needs an address from pool {{ $labels.pool }} stays pending. Add addresses to the pool, or delete
            Services that you no longer need. No pool alert fires for a pool whose addresses are all reserved or requested, unless a
            Service waits for one.
          manual: docs/pools.md#changing-a-pool
      - alert: MetalLBAddressPoolUsage75Percent
        expr: >-
          metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 75
          unless herald_pool_dedicated == 1
        labels:
          severity: info
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
          description: More than 75 % of the pool is in use. Add addresses to the pool, or delete Services that you no longer need.
          manual: docs/pools.md#changing-a-pool
      - alert: MetalLBAddressPoolUsage85Percent
        expr: >-
          metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 85
          unless herald_pool_dedicated == 1
        labels:
          severity: warning
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
          description: More than 85 % of the pool is in use. Add addresses to the pool, or delete Services that you no longer need.
          manual: docs/pools.md#changing-a-pool
      - alert: MetalLBAddressPoolUsage95Percent
        expr: >-
          metallb_allocator_addresses_in_use_total / (metallb_allocator_addresses_total > 0) * 100 > 95
          unless herald_pool_dedicated == 1
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | printf "%.0f" }} % in use
          description: More than 95 % of the pool is in use. Add addresses to the pool, or delete Services that you no longer need.
          manual: docs/pools.md#changing-a-pool
      - alert: MetalLBBGPSessionDown
        expr: metallb_bgp_session_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The BGP session to {{ $labels.peer }} is down
          description: >-
            The peer gets no routes from this node. Run `kubectl describe bgppeer` in Herald's namespace for the session's events,
            and check the router.
          manual: docs/troubleshooting.md#bgp
      - alert: HeraldAddressPoolFillsUp
        expr: >-
          herald_pool_exhaustion_seconds < 86400
          unless herald_pool_dedicated == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Pool {{ $labels.pool }} is expected to run out in {{ $value | humanizeDuration }}
          description: >-
            At the rate of the last hour, the pool runs out within a day. Add addresses to the pool, or delete Services that you no
            longer need.
          manual: docs/pools.md#changing-a-pool
      - alert: HeraldDHCPLeaseExpires
        expr: max by (pool, mac, ip) (herald_dhcp_lease_expiry_timestamp_seconds - herald_dhcp_lease_duration_seconds / 4) < time()
        labels:
          severity: warning
        annotations:
          summary: The DHCP lease of {{ $labels.ip }} is about to expire, or has expired
          description: >-
            Herald cannot renew the lease, and less than a quarter of its time is left. Run `kubectl herald status`, and check the
            DHCP server.
          manual: docs/dhcp.md#when-something-fails
      - alert: HeraldServiceWithoutAddress
        expr: herald_allocator_services_without_address > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Services are waiting for an address"
          description: >-
            The Services are pending. Read the reason in each Service's condition `Allocated`, or run `kubectl herald explain`.
          manual: docs/troubleshooting.md#the-address-stays-pending
      - alert: HeraldAddressWithoutNode
        # Without endpoints there is nothing to announce: a Service scaled to zero is no fault.
        expr: herald_allocator_addresses_without_node{reason!="NoEndpoints"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "No node announces {{ $value }} addresses: {{ $labels.reason }}"
          description: >-
            Read the reason in each Service's condition `Announced`. A Service that only lacks endpoints does not raise this alert.
          manual: docs/status.md#conditions
      - alert: HeraldSeveralAnswerers
        # A station counts for 150 s after it was seen. Seen once, in a move, it is no conflict.
        expr: herald_address_answerers > 1
        for: 4m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} hosts answer for {{ $labels.ip }}"
          description: >-
            Another host uses the address, or two speakers cannot reach each other. Find the other host by the MAC address in the
            metric `herald_address_conflict`.
      - alert: HeraldNodeCheckFailed
        # Several speakers report the same node. A node that shuts down may fail a check briefly.
        expr: max by (failed_node, check) (herald_node_check_failed) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.failed_node }} fails the {{ $labels.check }} check
          description: The node gets no new addresses until it passes again. Run `kubectl herald doctor` to learn what to check.
          manual: docs/troubleshooting.md#a-node-fails-a-check
      - alert: HeraldNodeRulesFailed
        expr: max by (instance) (herald_problems{code="RulesFailed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The node rules do not work on {{ $labels.instance }}
          description: The next failover will lose more requests or connections. Run `kubectl herald doctor` to learn the cause.
          manual: docs/failover.md#kernel-modules
      - alert: HeraldKubeProxyDown
        expr: max by (failed_node) (herald_service_proxy_down) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: kube-proxy or the Cilium agent is not healthy on {{ $labels.failed_node }}
          description: >-
            The node gets no new addresses, and loses those whose pods change. Run `kubectl herald doctor` to learn what to check.
      - alert: HeraldAllocatorFails
        expr: increase(herald_allocator_failures_total[10m]) >= 3
        labels:
          severity: critical
        annotations:
          summary: The allocator of {{ $labels.instance }} keeps failing
          description: >-
            The allocator has failed at least three times in 10 minutes, and its pod is not ready. Existing addresses stay
            announced, but new Services get none until another speaker takes over. Read the reason in the event `AllocatorFailed` in
            Herald's namespace.
      - alert: HeraldSpeakerStartsOver
        expr: increase(herald_actor_system_starts_total[15m]) >= 6
        labels:
          severity: critical
        annotations:
          summary: A part of the speaker {{ $labels.instance }} keeps failing
          description: >-
            The speaker has started its actors at least six times in 15 minutes. It keeps announcing its addresses, but takes over
            no others while it starts. Read the reason in its log.
          manual: docs/troubleshooting.md#logs
      - alert: HeraldErrors
        # The second condition keeps errors that have stopped from counting towards "for".
        expr: >-
          sum by (instance, logger) (increase(herald_errors_total[15m])) >= 5
          and sum by (instance, logger) (increase(herald_errors_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps logging errors: {{ $labels.logger }}"
          description: A part of the speaker is logging at least five errors every 15 minutes. Read the errors in the speaker's log.
          manual: docs/troubleshooting.md#logs
      - alert: HeraldApiWritesFailing
        expr: herald_api_writes_failing == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The API server refuses the writes of {{ $labels.instance }}
          description: >-
            Existing addresses stay announced, but new Services may get none. Run `kubectl herald status` to see the server's
            message.
          manual: docs/operating.md#when-the-api-server-is-slow-or-refuses-writes
      - alert: HeraldApiWritesSlow
        expr: herald_api_writes_slow == 1
        for: 10m
        labels:
          severity: info
        annotations:
          summary: Writes of {{ $labels.instance }} to the API server take a second or longer
          description: New Services wait longer for an address. Check the latency of etcd and of the admission webhooks.
          manual: docs/operating.md#when-the-api-server-is-slow-or-refuses-writes
      - alert: HeraldNoAllocator
        expr: sum(herald_allocator_holding) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No speaker holds the allocator's Lease
          description: >-
            Existing addresses stay announced, but new Services get none. Run `kubectl herald doctor`, and check that the API server
            accepts writes.
      - alert: HeraldNoSpeaker
        # Every other rule on Herald's metrics needs a running speaker.
        expr: absent(herald_build_info)
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: No Herald speaker is running, or Prometheus reaches none
          description: >-
            Without a speaker, no address is announced. Run `kubectl herald doctor` to learn why none is running. If the speakers
            are running, check how Prometheus scrapes them. A rolling update or a drain does not raise this alert.
          manual: docs/operating.md#scraping
      - alert: HeraldSpeakerDown
        # The alert begins if the speaker is missing now, and has been for 4 minutes. An update or a single crash ends sooner.
        # The ranges of 2 minutes bridge the times in which a crashing speaker runs, and the last part keeps the alert firing then.
        # With "for", those ranges would count towards the 4 minutes, and the alert could begin after a recovery.
        expr: >-
          max by (failed_node) (herald_speaker_missing{cause!="node"})
          and count_over_time((max by (failed_node) (max_over_time(herald_speaker_missing{cause!="node"}[2m])))[4m:15s]) >= 16
          or max by (failed_node) (max_over_time(herald_speaker_missing{cause!="node"}[2m]))
          and on (failed_node) ALERTS{alertname="HeraldSpeakerDown"}
        labels:
          severity: warning
        annotations:
          summary: The speaker on {{ $labels.failed_node }} is down, or keeps crashing
          description: >-
            The speaker has been failing for four minutes. Other nodes answer for its addresses, if they are eligible. Run `kubectl
            herald doctor` to learn why it is down. If an update is the cause, run `kubectl herald undo` before any node restarts. A
            normal rolling update or a drain does not raise this alert. It ends when the speaker has run for two minutes. If the
            node has no speaker pod, the alert ends after ten minutes, but `doctor` still reports the node.
      - alert: HeraldUpdateStopped
        # The expression works like that of HeraldSpeakerDown. Its ranges of 2 minutes bridge the times in which a crashing pod is
        # ready, or another speaker takes over the reporting.
        expr: >-
          max by (updated_node) (herald_update_waiting)
          and count_over_time((max by (updated_node) (max_over_time(herald_update_waiting[2m])))[7m:15s]) >= 28
          or max by (updated_node) (max_over_time(herald_update_waiting[2m]))
          and on (updated_node) ALERTS{alertname="HeraldUpdateStopped"}
        labels:
          severity: critical
        annotations:
          summary: An update of the speakers has stopped at {{ $labels.updated_node }}
          description: >-
            The update has been waiting for this node for seven minutes. Run `kubectl herald undo` before any node or kubelet
            restarts, because Kubernetes then replaces that node's working speaker too. Run `kubectl herald doctor` to learn why the
            update has stopped. A normal rolling update or a drain does not raise this alert.
          manual: docs/upgrade.md#undo-a-stopped-update
      - alert: HeraldNodeDown
        expr: max by (failed_node) (herald_speaker_missing{cause="node"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.failed_node }} is down
          description: >-
            Its addresses have moved to other nodes, if any are eligible. Check the node's power and network. A rolling update or a
            drain does not raise this alert.
          manual: docs/troubleshooting.md#a-node-is-down
      - alert: HeraldCannotMarkPods
        # A speaker exports an answer of the API server for at most 3 minutes, so a single answer cannot raise the alert.
        expr: max(herald_marking_permission_missing) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The speakers have no permission to mark the pods of a dead node as not ready
          description: >-
            When a node dies, Services keep sending connections to its pods until Kubernetes notices. Run `kubectl herald doctor` to
            learn how to grant the permission. If you withhold it on purpose, set `HERALD_KUBERNETES_WITHDRAW_DEAD_ENDPOINTS=false`,
            or the Helm value `withdrawDeadEndpoints=false`. The alert does not fire before Kubernetes 1.30.
          manual: docs/operating.md#when-a-node-dies
      - alert: HeraldSpeakerUnreachable
        # The speakers forget a missing one after ten minutes, unless its pod is pending.
        # In a job of another name, the target's earlier metrics identify it.
        expr: up{job="herald"} == 0 or (up == 0 and on (job, instance) max_over_time(herald_build_info[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot reach the speaker {{ $labels.instance }}
          description: >-
            The speaker or its node is down, or a firewall blocks its port. Run `kubectl herald doctor`. A rolling update or a drain
            does not raise this alert.
      - alert: HeraldScrapedWithoutToken
        # The speakers report this problem for 5 minutes after a scrape, so a single one cannot raise the alert.
        expr: max(herald_problems{code="ScrapedWithoutToken"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A Prometheus scrapes the speakers without a valid token
          description: >-
            That Prometheus lacks the metrics about Services, addresses, pools and BGP peers, so their alerts cannot fire. Let it
            send the current token from the Secret `herald-token`, or let it scrape the metrics port.
          manual: docs/operating.md#scraping
      - alert: HeraldProblem
        # Every speaker reports the excluded codes, and their own alerts name the node.
        expr: max by (instance, code) (herald_problems{severity="error", code!~"NodeDown|SpeakerDown|NodeCheckFailed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports the error {{ $labels.code }}"
          description: >-
            Run `kubectl herald status`, which names the object and the fix. This alert covers every error except `NodeDown`,
            `SpeakerDown` and `NodeCheckFailed`, which have their own alerts. A rolling update or a drain does not raise this alert.
          manual: docs/troubleshooting.md#problems
