# For a gateway whose GATEWAY_UPSTREAM is the wrapper.

error_format: nested # the form of errors that OpenAI's SDKs read

routes:
  # A pattern covers only its own method and path, so deny the rest. The wrapper takes no method from a body.
  /: {auth: deny, api_ignores_method_field: true}
  POST /v1/chat/completions:
    auth: required
    cost: 1000 # the estimate
    cost_field: total_tokens # with --llama-server, write cache_n + prompt_n + predicted_n, which is a running total
    timeout: 10m
