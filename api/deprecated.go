// Package api provides the gateway's OpenAPI description.
//
// Deprecated: Get /openapi.yaml from the admin listener.
package api

import "github.com/project-locks/gateway/internal/admin/api"

// Document is openapi.yaml.
//
// Deprecated: Get /openapi.yaml from the admin listener.
var Document = api.Document
