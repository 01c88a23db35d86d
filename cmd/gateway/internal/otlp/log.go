package otlp

import (
	"log/slog"
	"slices"

	"github.com/go-logr/logr"
)

// unusable describes a variable that the exporter ignores.
type unusable struct {
	setting string // used if the SDK doesn't name the variable
	advice  string
}

const (
	anySetting        = "OTEL_EXPORTER_OTLP_*"
	caSetting         = "OTEL_EXPORTER_OTLP_[TRACES_]CERTIFICATE"
	clientCertSetting = "OTEL_EXPORTER_OTLP_[TRACES_]CLIENT_CERTIFICATE"
	clientKeySetting  = "OTEL_EXPORTER_OTLP_[TRACES_]CLIENT_KEY"

	fileAdvice = "set it to the path of a PEM file that the gateway can read"
)

// unusableByStep is keyed by the SDK's log messages. It omits endpoints, which checkEnvironment has already checked.
var unusableByStep = map[string]unusable{
	"read tls ca cert file":      {caSetting, fileAdvice},
	"create tls cert pool":       {caSetting, "use a file with a certificate in PEM format"},
	"read tls client cert":       {clientCertSetting, fileAdvice},
	"read tls client key":        {clientKeySetting, fileAdvice},
	"create tls client key pair": {clientCertSetting + " and " + clientKeySetting, "use a certificate and its key, both in PEM format"},
	"parse headers":              {anySetting, "write each header as name=value, with commas between them"},
	"escape header value":        {anySetting, "write a percent sign in a header's value as %25"},
	"parse duration":             {anySetting, "use a whole number of milliseconds, like 10000"},
}

// sdkLog turns the SDK's errors into warnings and discards the rest of its log.
type sdkLog struct{ logr.LogSink }

func newSDKLogger() logr.Logger {
	discard := logr.FromSlogHandler(slog.DiscardHandler).GetSink()
	return logr.New(sdkLog{discard})
}

// Error implements logr.LogSink. It omits the error and the file name, because either may quote a private key that was
// pasted in place of a path.
func (sdkLog) Error(_ error, step string, details ...any) {
	problem, isKnown := unusableByStep[step]
	if !isKnown {
		slog.Warn("tracing error", "error", step)
		return
	}

	var setting any = problem.setting
	if i := slices.Index(details, "environment variable"); i >= 0 && i+1 < len(details) {
		setting = details[i+1]
	}

	slog.Warn("ignoring a value that the trace exporter can't use", "setting", setting, "advice", problem.advice)
}
