// Package auth verifies and creates the gateway's credentials, for programs that issue or check
// them. Create a [Verifier] with [NewVerifier] and call [Verifier.Verify], which returns a
// [Principal] or a [*Refusal] with the reason. [NewCache] avoids repeated signature checks, and
// [Mint] signs a new credential. Verify doesn't check whether a key is revoked.
//
// A credential is what a client sends after "Authorization: Bearer". Most are
// JSON Web Tokens (JWT): a header, a payload with claims, and a signature.
//
//	Kind                        Format                          Required claims         Can manage locks
//	service-role key            sk- and a JWT, or the bare JWT  project_id              with permission * or locks.manage
//	anon key                    ak- and a JWT, or the bare JWT  project_id              never
//	user access token           JWT                             project_id and exp      never
//	platform token              JWT, or opaque                                          never
//
// The role claim determines the kind; a prefix must match it. An opaque token (64
// hex digits, pk-… or pt-…) can't be verified here. Its Principal has no project:
// grant it nothing, and use the kind only for a better error message.
//
// # Claims
//
//	role         service_role, anon, authenticated, anonymous (a guest user) or platform
//	project_id   a UUID in its 36-character form, not the nil UUID
//	permissions  array of strings; a service-role key without it has ["*"], an empty array grants nothing
//	jti          key id, for audit and revocation
//	sub          user id; a user access token may have user_id instead
//	exp          time at which the credential expires
//	nbf          time from which it is valid, with 30 seconds of leeway
//	iat          time of issue; must be a valid time, otherwise unused
//	iss, aud     required if an issuer or audience is configured; aud may list several
//
// There is no leeway for exp. Other claims are ignored, with two exceptions:
//
//   - a refresh token is refused, even from an issuer. It's recognized by typ, type,
//     token_type, tokenType or token_use, or by typ in the header;
//   - a service-role key with scope, scopes or scp is refused unless it has permissions.
//
// # Strict parsing
//
// If two programs read the same token differently, one may check a claim that
// the other ignores. So anything ambiguous is refused:
//
//   - duplicate fields, even if they differ only in case (role and ROLE), and
//     known fields in the wrong case: JSON libraries disagree on which one wins;
//   - null, or a value of the wrong type, for a known field: some libraries
//     treat that as missing, and a token without exp never expires;
//   - times that aren't numbers or fall outside the years 1970 to 9999;
//   - line breaks, padding and stray bits in base64url, and invalid UTF-8: a
//     token must have exactly one encoding;
//   - a crit header, because no extension is supported;
//   - more than [MaxLength] bytes, and deep nesting.
//
// # Keys
//
// Every key has one algorithm: HS256 for a secret, RS256 for RSA, ES256 for
// P-256, EdDSA (also named Ed25519) for Ed25519. So a public key can't be misused
// as a secret, and there is no key for "none". Secrets must be at least [MinSecretBytes]
// bytes, and RSA keys at least 2048 bits.
//
// A token with a key id (kid) is checked against the key with that id and
// algorithm. A token without one is checked against the configured secrets and
// all keys without an id. An issuer's keys that have an id are tried too, if there
// are only a few. Links to keys in the token (jku, x5u) are ignored.
//
// A configured key set is refused entirely if it contains an invalid or private
// key. Keys whose use or key_ops rules out signature verification are ignored.
//
// A [KeyURL] adds the keys published at a URL. Invalid, private and symmetric
// keys are skipped there. If the set has a key with the same id and algorithm as
// a configured one, the configured key is used.
//
// # Issuers
//
// A token whose iss matches one of the [Issuers] is verified only with that issuer's
// keys, using RS, PS or ES (256, 384 or 512) or EdDSA. It must have exp, and also aud
// unless the rule sets AnyAudience.
//
// The first matching [IssuerRule] supplies the role, project and permissions; the
// token's own role, project_id and permissions claims are ignored. AuthUser rules are
// the exception: they downgrade a token with role "anon" to an anon key without
// permissions, and one with role "anonymous" to a guest, unless the rule lists that
// role in Claims.
//
// # Not included
//
// A Principal is a snapshot. If you keep it, check ExpiresAt and whether the keys
// have changed, as [Cache] does. This package doesn't know which keys are revoked.
package auth
