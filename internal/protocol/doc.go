// Package protocol defines the error codes, header names, size limits and text formats of the gateway's HTTP API.
// Its subpackages define the formats of lock keys, job marks and slot names.
package protocol
