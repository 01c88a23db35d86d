package manual

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// pythonLongTimeout gives a gateway on a busy machine more time to respond after a wait.
const pythonLongTimeout = "from project_locks import acquisition; acquisition.SHORT_TIMEOUT = 20\n"

// pythonAsk defines ask, which tries to acquire the "import" lock and prints the outcome. A nested call fails without
// waiting for its timeout.
const pythonAsk = pythonLongTimeout + `
import asyncio, contextvars, os, threading, urllib.request
from concurrent.futures import ThreadPoolExecutor
from project_locks import NotAcquired, every, hold

def ask(call=hold("import", wait=1)(lambda: None)):
    try:
        call()
        print("acquired", flush=True)
    except NotAcquired as error:
        print("nested" if "wait for itself" in str(error) else "waited", flush=True)
`

func TestPython_NestedAcquireFailsInsteadOfWaiting(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)

	for name, c := range map[string]struct{ program, want string }{
		"inside a block": {want: "nested\nnested\nacquired\n", program: `
with hold("import"), hold("other"):
    ask()
    ask(lambda: every("import", 3600, print))
ask()`},

		"inside a job": {want: "nested\n", program: `every("import", 3600, lambda lease: ask())`},

		"in a forked child": {want: "nested\n", program: `
with hold("import"):
    os.wait() if os.fork() else ask()`},

		"in another task of the event loop": {want: "nested\nwaited\n", program: `
async def holder():
    with hold("import"):
        await asyncio.Event().wait()

async def main():
    task = asyncio.create_task(holder())
    await asyncio.sleep(0)
    ask()
    await asyncio.to_thread(ask)

asyncio.run(main())`},

		"in a thread that the block waits for": {want: "nested\n", program: `
with hold("import"):
    asyncio.run(asyncio.to_thread(ask))`},

		"in another thread or context": {want: "waited\nwaited\n", program: `
with hold("import"):
    ThreadPoolExecutor().submit(contextvars.Context().run, ask).result()
    contextvars.Context().run(ask)`},

		"entered from a pool, as a web framework does": {want: "waited\nacquired\n", program: `
async def main():
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
    block = hold("import")
    await asyncio.to_thread(block.__enter__)
    await asyncio.to_thread(ask)
    await asyncio.to_thread(block.__exit__, None, None, None)
    await asyncio.to_thread(ask)

asyncio.run(main())`},

		"after the enclosing lease has lost the lock": {want: "waited\n", program: `
outer, other = hold("import", ttl=300), hold("import")
outer.__enter__()
headers = {"Authorization": "Bearer " + os.environ["LOCKS_KEY"]}
urllib.request.urlopen(urllib.request.Request(os.environ["LOCKS_URL"] + "/locks/import", None, headers, method="DELETE"))
contextvars.Context().run(other.__enter__)
ask()`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runPythonAs(t, g.Client(t, uuid.New()), pythonAsk+c.program).wantOutput(c.want)
		})
	}

	t.Run("under gateway run", func(t *testing.T) {
		t.Parallel()
		c := g.Client(t, uuid.New())
		environment := harness.Settings{
			"LOCKS_URL":      g.URL,
			"LOCKS_KEY_FILE": harness.WriteFile(t, "key", c.Credential),
			"PATH":           c.Environ()["PATH"],
			"PYTHONPATH":     pythonClient,
		}
		r := harness.Call(t, environment, "", "run", "import", "--", "python3", "-B", "-c", pythonAsk+"ask()")
		if r.Code != 0 || r.Stdout != "nested\n" {
			t.Errorf("nested call under gateway run: got exit code %d, stdout %q and stderr %q; want 0 and the output nested", r.Code, r.Stdout, r.Stderr)
		}
	})
}
