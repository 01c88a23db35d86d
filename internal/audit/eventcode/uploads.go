package eventcode

// TooManyUploads is the code for an upload that was refused because the gateway had nowhere to keep its body.
const TooManyUploads = "too_many_uploads"

// TooLargeToBuffer is the message and audit reason for a body that wouldn't fit in TMPDIR even if its volume were empty.
const TooLargeToBuffer = "The request body is too large for the gateway's free disk space, so the request was not forwarded. " +
	"Send a smaller body, or ask the gateway's operator for more space in TMPDIR."

// The messages and audit reasons for a buffered upload that is refused with TooManyUploads. An HTTP/2 upload that is
// refused for lack of memory has no audit reason.
const (
	NoDiskSpace  = "The gateway has too little disk space to buffer the request body, so the request was not forwarded. Try again later, or send less."
	TooManyFiles = "The gateway is buffering too many large request bodies, so the request was not forwarded. Try again."
	NoTempFile   = "The gateway can't write the request body to a temporary file, so the request was not forwarded. Ask its operator to check TMPDIR."

	// BuffersFullV027 appears only in the events of 0.27.0 and earlier, which buffered bodies in memory.
	BuffersFullV027 = "The gateway is buffering too many request bodies, so the request was not forwarded. Try again."
)
