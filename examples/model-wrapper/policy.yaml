# For a gateway whose GATEWAY_UPSTREAM is the wrapper.

error_format: nested # the error format that OpenAI's SDKs expect

routes:
  # The POST route below protects only its own method and path, so deny everything else. api_ignores_method_field is
  # safe here because the wrapper ignores method overrides in the request body.
  /: {auth: deny, api_ignores_method_field: true}
  POST /v1/chat/completions:
    auth: required
    cost: 1000 # the estimate
    cost_field: total_tokens # with --llama-server, use the running total cache_n + prompt_n + predicted_n
    timeout: 10m
