package redisstore

import (
	"cmp"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

// Validate returns an error if the URL is invalid or doesn't fit the mode and the TLS settings. It doesn't connect.
func (c Config) Validate() error {
	client, err := redisconn.Open(redisconn.Config{URL: c.URL, Mode: string(cmp.Or(c.Mode, Single)), TLS: c.TLS})
	if err != nil {
		return err
	}
	return client.Close()
}
