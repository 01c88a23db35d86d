package lockcmd

import (
	locks "github.com/project-locks/gateway/clients/go"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/clientenv"
)

// newClient returns a lock client configured from the environment.
func newClient(env cli.Env) (*locks.Client, error) {
	url, key, keyFile, err := clientenv.Read(env)
	if err != nil {
		return nil, err
	}

	client := locks.New(url, key)
	if key == "" {
		client = locks.NewWithKeyFile(url, keyFile)
	}
	client.OnFailover = func(host string, reason error) { env.Warn([]string{clientenv.Failover(host, reason)}) }
	return client, nil
}
