// Package admission decides whether a request may proceed. It checks the client's address, the credential, the route's
// requirements, the limits and the fence.
//
// Every request starts at [Admission.Enter]. To follow an API request from there, read [Admission.Admit], which the
// proxy and an app's guards both call. The lock endpoints call [Admission.Authenticate] and [Admission.Count] instead.
package admission
