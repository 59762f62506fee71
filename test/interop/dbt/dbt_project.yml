name: lake
profile: lake
flags:
  send_anonymous_usage_stats: false
