package main

import (
	"crypto/rand"
	"os"
	"path/filepath"
)

// database is a directory that stands in for your own database. All copies of the app must share it.
type database string

func (db database) path(name string) string { return filepath.Join(string(db), name) }

func (db database) has(name string) bool {
	_, err := os.Stat(db.path(name))
	return err == nil
}

// create saves a new file atomically. The error is fs.ErrExist if the name is taken.
//
//nolint:gosec // the operator chooses the directory, and no name contains a client's text
func (db database) create(name string, content []byte) error {
	if err := os.MkdirAll(string(db), 0o700); err != nil {
		return err
	}
	draft := db.path("draft-" + rand.Text())
	defer func() { _ = os.Remove(draft) }()
	if err := os.WriteFile(draft, content, 0o600); err != nil {
		return err
	}
	return os.Link(draft, db.path(name))
}
