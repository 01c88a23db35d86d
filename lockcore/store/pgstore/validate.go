package pgstore

import "github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"

// Validate returns an error if the URL, or a certificate file that it names, is invalid. It doesn't connect.
func (c Config) Validate() error {
	db, err := postgres.Open(c.URL, 1, 0)
	if err != nil {
		return err
	}
	db.Close()
	return nil
}
