package command

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/credential/password"
	"github.com/project-locks/gateway/internal/reload"
	"github.com/project-locks/gateway/internal/setup/input"
)

const defaultAdminAddress = "127.0.0.1:9090"

// adminRoute is a JSON route of the admin listener, with the time that a command waits for it.
type adminRoute struct {
	path    string
	timeout time.Duration
}

var (
	gatewaysRoute = adminRoute{"gateways", 5 * time.Second}
	jobsRoute     = adminRoute{"jobs", 30 * time.Second}
	keysRoute     = adminRoute{"keys", 30 * time.Second}
	namesRoute    = adminRoute{"policy/names", 5 * time.Second}
	usageRoute    = adminRoute{"usage", time.Minute}
)

// adminFlags are the flags that say which admin listener a command queries.
type adminFlags struct {
	address, passwordFile string
}

const passwordFileUsage = "`file` with the admin password (default: GATEWAY_ADMIN_PASSWORD_FILE)"

func addAdminFlags(flags *flag.FlagSet) *adminFlags {
	f := &adminFlags{}
	flags.StringVar(&f.address, "admin", "", "`URL` of any gateway's admin listener (default: GATEWAY_ADMIN_ADDR, or http://127.0.0.1:9090)")
	flags.StringVar(&f.passwordFile, "password-file", "", passwordFileUsage)
	return f
}

// url returns the listener's URL, with the password.
func (f *adminFlags) url(environ map[string]string) (*url.URL, error) {
	return adminURL(cmp.Or(f.address, input.Clean(environ["GATEWAY_ADMIN_ADDR"]), defaultAdminAddress),
		cmp.Or(f.passwordFile, input.Clean(environ["GATEWAY_ADMIN_PASSWORD_FILE"])))
}

// fetch gets a JSON route of the admin listener into result, and returns the response's headers.
func (p process) fetch(ctx context.Context, admin *adminFlags, route adminRoute, query url.Values, result any) (http.Header, error) {
	base, err := admin.url(p.environ)
	if err != nil {
		return nil, err
	}
	target := base.JoinPath(route.path)
	target.RawQuery = query.Encode()

	ctx, cancel := context.WithTimeout(ctx, route.timeout)
	defer cancel()
	header, err := adminapi.Get(ctx, target, result)
	if err != nil {
		return nil, adminError(base, err)
	}
	return header, nil
}

// warnIncomplete prints what a response says that it lacks.
func (p process) warnIncomplete(caveats []string) {
	for _, caveat := range caveats {
		fmt.Fprintln(p.stderr, "warning:", plain(caveat))
	}
}

// adminError returns the error of a request to an admin listener as one line that is safe to print.
func adminError(admin *url.URL, err error) error {
	if errors.Is(err, adminapi.ErrPassword) {
		return fmt.Errorf("%s: %w: specify its file with --password-file or GATEWAY_ADMIN_PASSWORD_FILE", admin.Host, err)
	}
	return fmt.Errorf("%s: %s", admin.Host, plain(strings.Join(strings.Fields(err.Error()), " ")))
}

// queryFlag adds a flag that sets the query parameter of the same name, with underscores for hyphens. Giving the flag
// twice is an error, since the second value would silently replace the first.
func queryFlag(flags *flag.FlagSet, query url.Values, name, usage string) {
	parameter := strings.ReplaceAll(name, "-", "_")
	flags.Func(name, usage, func(value string) error {
		if query.Has(parameter) {
			return errors.New("it's given more than once; keep one")
		}
		query.Set(parameter, strings.TrimSpace(value))
		return nil
	})
}

// adminURL returns the URL of an admin listener, with the password. Errors quote neither argument, because either may
// contain the password.
func adminURL(address, passwordFile string) (*url.URL, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}

	u, err := url.Parse(address)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" {
		return nil, errors.New("--admin: not an http or https URL; use something like http://127.0.0.1:9090")
	}

	if passwordFile == "" || u.User != nil {
		return u, nil
	}

	text, err := input.ReadText(passwordFile)
	// Leave the path out of the error: it may be the password itself, given in the wrong place.
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		err = withPath.Err
	}
	passwords, invalid := password.Parse(text)
	if err = cmp.Or(err, invalid); err != nil {
		return nil, fmt.Errorf("can't read the password file: %w", reload.NameUser(err))
	}

	u.User = url.UserPassword("admin", passwords[0])
	return u, nil
}
