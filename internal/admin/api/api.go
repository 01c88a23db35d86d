// Package api contains the OpenAPI description of the public API.
package api

import _ "embed"

// Document is openapi.yaml, an OpenAPI 3.1 document.
//
//go:embed openapi.yaml
var Document []byte
