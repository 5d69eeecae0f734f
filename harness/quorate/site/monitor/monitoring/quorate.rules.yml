# Alerts for the metrics of `quorate monitor --textfile`. Name this file in `rule_files`.
# `for` outlasts a failover, and two calls of the timer.
groups:
  - name: quorate
    rules:
      - alert: ClusterWouldNotFailOver
        expr: quorate_alert{severity="critical"} == 1
        for: 5m
        labels:
          severity: critical
        annotations: &texts
          summary: >-
            {{ with printf "quorate_alert_info{instance=%q,cluster=%q,rule=%q,subject=%q}"
            $labels.instance $labels.cluster $labels.rule $labels.subject | query
            }}{{ . | first | label "text" }}{{ end }}
          remedy: >-
            {{ with printf "quorate_alert_info{instance=%q,cluster=%q,rule=%q,subject=%q}"
            $labels.instance $labels.cluster $labels.rule $labels.subject | query
            }}{{ . | first | label "remedy" }}{{ end }}
      - alert: ClusterDecays
        expr: quorate_alert{severity="warning"} == 1
        for: 15m
        labels:
          severity: warning
        annotations: *texts
      - alert: ClusterNotRead
        expr: quorate_alert{severity="unknown"} == 1
        for: 15m
        labels:
          severity: warning
        annotations: *texts
      - alert: QuorateDoesNotRun
        expr: time() - quorate_last_run_timestamp_seconds > 600 or absent(quorate_last_run_timestamp_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The cluster has not been checked for ten minutes.
          remedy: See `systemctl list-timers 'quorate*'` and `journalctl -u 'quorate*'`.
