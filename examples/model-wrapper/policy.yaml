# For a gateway whose GATEWAY_UPSTREAM is the wrapper.

error_format: nested # the error format that OpenAI's SDKs expect

routes:
  # A pattern covers only its own method and path, so deny the rest. The wrapper ignores method overrides in the body.
  /: {auth: deny, api_ignores_method_field: true}
  POST /v1/chat/completions:
    auth: required
    cost: 1000 # the estimate
    cost_field: total_tokens # with --llama-server, use the running total cache_n + prompt_n + predicted_n
    timeout: 10m
