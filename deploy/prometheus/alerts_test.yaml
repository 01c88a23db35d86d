# For promtool test rules: how alerts behave over time, and when scrapes fail.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: old refusals stay quiet when scrapes fail or Prometheus restarts
    interval: 1m
    input_series:
      - {series: 'gateway_quota_refusals_total{instance="one failed scrape",project="a"}', values: 7x20 stale 7x40}
      - {series: 'up{instance="one failed scrape"}', values: 1x20 0 1x40}
      - {series: 'gateway_quota_refusals_total{instance="long unreachable",project="b"}', values: 7x20 stale _x20 7x20}
      - {series: 'up{instance="long unreachable"}', values: 1x20 0x20 1x20}
      - {series: 'gateway_quota_refusals_total{instance="not scraped",project="c"}', values: 7x20 _x8 7x32}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[50m])', eval_time: 60m, exp_samples: []}

  - name: first and later refusals fire for five minutes
    interval: 1m
    input_series:
      - {series: 'gateway_quota_refusals_total{instance="one",project="a"}', values: _x20 3x19 4x20}
      - {series: 'up{instance="one"}', values: 1x60}
    promql_expr_test:
      - {expr: &firing 'count by (alertname, project) (ALERTS)', eval_time: 19m, exp_samples: []}
      - {expr: *firing, eval_time: 20m, exp_samples: &quota [{labels: '{alertname="GatewayQuotaExhausted",project="a"}', value: 1}]}
      - {expr: *firing, eval_time: 26m, exp_samples: []}
      - {expr: *firing, eval_time: 41m, exp_samples: *quota}
      - {expr: *firing, eval_time: 46m, exp_samples: []}

  - name: tokens with made-up key ids fire nothing
    interval: 1m
    input_series:
      - {series: 'gateway_requests_total{job="a",operation="acquire",status="503",code="key_unknown"}', values: 0+1000x20}
      - {series: 'gateway_requests_total{job="a",operation="acquire",status="201",code="none"}', values: 0+10x20}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[20m])', eval_time: 20m, exp_samples: []}

  - name: an overdue job is one alert, which outlasts a restart of all gateways and ends with the first success
    interval: 1m
    input_series:
      - {series: 'gateway_job_overdue{instance="one",project="a",lock="report"}', values: 1x10 stale _x2 1x10 0x10}
      - {series: 'gateway_job_overdue{instance="two",project="a",lock="report"}', values: 1x10 stale _x2 1x11 0x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: &overdue [{labels: '{alertname="GatewayJobOverdue",project="a"}', value: 1}]}
      - {expr: *firing, eval_time: 13m, exp_samples: *overdue}
      - {expr: *firing, eval_time: 25m, exp_samples: []}

  - name: a failed job is one alert after ten minutes, unless a standby takes over
    interval: 1m
    input_series:
      - {series: 'gateway_job_failed{instance="one",project="a",lock="report"}', values: 1x20 0x10}
      - {series: 'gateway_job_failed{instance="two",project="a",lock="report"}', values: 1x21 0x9}
      - {series: 'gateway_job_failed{instance="one",project="b",lock="taken-over"}', values: 1 0x10}
    promql_expr_test:
      - {expr: &failed 'count by (project) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - {expr: *failed, eval_time: 10m, exp_samples: [{labels: '{project="a"}', value: 1}]}
      - {expr: *failed, eval_time: 21m, exp_samples: []}

  - name: a certificate for 90 days warns 14 days ahead, and one for 6 days 36 hours ahead
    interval: 1m
    input_series: # both reach that point after ten minutes
      - {series: 'gateway_certificate_not_before_timestamp_seconds{instance="90 days"}', values: -6565800x20}
      - {series: 'gateway_certificate_not_after_timestamp_seconds{instance="90 days"}', values: 1210200x20}
      - {series: 'gateway_certificate_not_before_timestamp_seconds{instance="6 days"}', values: -388200x20}
      - {series: 'gateway_certificate_not_after_timestamp_seconds{instance="6 days"}', values: 130200x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 11m, exp_samples: [{labels: '{alertname="GatewayCertificateExpiring"}', value: 2}]}
