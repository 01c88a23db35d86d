//go:build unix

package pgtest

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// standbyName is the application_name of every standby.
const standbyName = "standby"

// StartStandby starts a standby for the primary s. From then on, commits on s wait for one of its standbys.
func (s *Server) StartStandby(t testing.TB) *Server {
	t.Helper()
	standby := newServer(t, s.settings)

	began := time.Now().Format(time.RFC3339Nano)
	s.WaitForStandby(t, true)
	run(t, "pg_basebackup", "--dbname", s.adminURL()+"&application_name="+standbyName, "--pgdata", standby.dir,
		"--write-recovery-conf", "--checkpoint=fast", "--wal-method=fetch", "--no-sync", "--no-manifest")
	standby.Restart(t)
	s.Until(t, "SELECT FROM pg_stat_replication WHERE sync_state = 'quorum' AND state = 'streaming' AND backend_start > '"+began+"'")
	return standby
}

// Promote turns a standby into a primary. Its commits don't wait for a standby until StartStandby adds one.
func (s *Server) Promote(t testing.TB) {
	t.Helper()
	s.WaitForStandby(t, false)
	s.Exec(t, "SELECT pg_promote(wait => false)") // don't wait here: a waiting query can block the replay that the promotion needs
	s.Until(t, "SELECT WHERE NOT pg_is_in_recovery()")
}

// WaitForStandby sets whether commits wait for a standby. If enabled, they wait even when no standby exists.
func (s *Server) WaitForStandby(t testing.TB, wait bool) {
	t.Helper()
	names := ""
	if wait {
		names = "ANY 1 (" + standbyName + ")"
	}
	s.SetStandbyNames(t, names)
}

// SetStandbyNames sets synchronous_standby_names.
func (s *Server) SetStandbyNames(t testing.TB, names string) {
	t.Helper()
	s.Exec(t, "ALTER SYSTEM SET synchronous_standby_names = '"+names+"'")
	s.Exec(t, "SELECT pg_reload_conf()")
	s.Until(t, "SELECT WHERE current_setting('synchronous_standby_names') = '"+names+"'")
	s.Exec(t, "CHECKPOINT") // the checkpointer process applies this setting; wake it now
}

// StartSubscriber subscribes another server to s through logical replication. s needs wal_level=logical.
func (s *Server) StartSubscriber(t testing.TB) {
	t.Helper()
	s.Exec(t, "CREATE PUBLICATION changes")
	Start(t).Exec(t, "CREATE SUBSCRIPTION subscriber CONNECTION '"+s.adminURL()+"' PUBLICATION changes")
	s.Until(t, "SELECT FROM pg_stat_replication WHERE application_name = 'subscriber' AND state = 'streaming'")
}

// StartBackup starts pg_receivewal, which confirms commits like a standby, but can't be promoted.
func (s *Server) StartBackup(t testing.TB) {
	t.Helper()
	backup := launch(t, command(t, "pg_receivewal", "--dbname", s.adminURL(), "--directory", tempDir(t), "--synchronous", "--verbose"), "starting log streaming")
	t.Cleanup(func() {
		_ = backup.Kill()
		testkit.Receive(t, backup.exited, "pg_receivewal to exit")
	})
}
