// Package headerrules defines who may set each request header. It also adds the policy's response_headers, called fixed
// headers here, to responses.
package headerrules
