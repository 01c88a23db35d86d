package checkcmd

import (
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/autotls"
	"github.com/project-locks/gateway/internal/setup/open"
)

// checkCertificates checks the certificate files or, with GATEWAY_DOMAINS, the directory where certificates are saved.
// It never contacts the CA, because doing so on every rollout would exhaust the CA's rate limits.
func checkCertificates(settings configs.Settings) (warnings []string, err error) {
	switch {
	case settings.TLSCert != "":
		return checkCertificateFiles(settings)
	case len(settings.Domains) == 0:
		return nil, nil
	}

	if err := autotls.CheckFolder(settings.ACMEDir); err != nil {
		warnings = append(warnings, fmt.Sprintf("GATEWAY_ACME_DIR: can't save certificates, so a restart may lose them: %v; use a writable directory", err))
	}
	return warnings, nil
}

func checkCertificateFiles(settings configs.Settings) (warnings []string, err error) {
	certificate, err := configs.OpenCertificate(settings.TLSCert, settings.TLSKey, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, fmt.Errorf("GATEWAY_TLS_CERT: %w", err)
	}
	defer certificate.Close() //nolint:errcheck // only read

	if err := open.CheckCertificate(certificate); err != nil {
		return nil, fmt.Errorf("%w, so clients refuse to connect; replace it or correct this machine's clock", err)
	}
	return open.CertificateWarnings(certificate), nil
}

func printDomains(out io.Writer, settings configs.Settings) {
	if len(settings.Domains) > 0 {
		fmt.Fprintf(out, "certificates for %s come from %s, which this check doesn't contact\n", strings.Join(settings.Domains, ", "), settings.ACMEURL)
	}
}
