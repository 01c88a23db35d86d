// Package headerrules says who may set which header of a request, and adds the fixed headers to a response. Those are
// the policy's response_headers.
package headerrules
