package projectcmd

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestProject_RefusesTheNilUUID(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.Word("project add acme plan=free")
	s.Fails("project changes "+uuid.Nil.String(), "nil UUID")
	s.Fails("project add globex plan=free --id "+uuid.Nil.String(), "can't be all zeros")
}
