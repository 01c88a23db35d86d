# For a gateway whose GATEWAY_UPSTREAM is the wrapper.

error_format: nested # the form of errors that OpenAI's SDKs read

routes:
  /: {auth: deny} # a pattern covers only its own method and path, so nothing else may be free by accident
  POST /v1/chat/completions:
    auth: required
    cost: 1000 # the estimate
    cost_field: total_tokens # with --llama-server, write cache_n + prompt_n + predicted_n, which is a running total
    timeout: 10m
