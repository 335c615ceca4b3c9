package full

import (
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
)

const listener = `#include <netinet/in.h>
#include <stdio.h>
int serve(int s) { for (;;) accept(s, 0, 0); }
int main(int argc, char **argv) {
  fprintf(stderr, "%s starts in term 1\n", argv[1]);
  struct sockaddr_in a = {AF_INET, htons(7000)};
  int s = socket(AF_INET, SOCK_STREAM, 0);
  return bind(s, (void *)&a, sizeof a) || listen(s, 9) || serve(s);
}
`

// packListener builds an image whose libc and loader are at paths that this machine lacks. $0 is the architecture.
const packListener = `mkdir -p root/elsewhere
gcc -o plain kv.c
cp $(ldd plain | grep -o '/[^ ]*') root/elsewhere
gcc -g -o root/kv kv.c -Wl,-rpath=/elsewhere,--dynamic-linker=/$(cd root; echo elsewhere/ld-*)
tar -cf layer.tar -C root kv elsewhere
printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$0" "$(sha256sum <layer.tar | cut -c-64)" >config.json
echo '[{"Config":"config.json","RepoTags":["listener:1"],"Layers":["layer.tar"]}]' >manifest.json
tar -cf images.tar manifest.json config.json layer.tar
`

func TestCoreOfAnImageHasABacktrace(t *testing.T) {
	nativetest.Require(t, "gcc", "--version")
	nativetest.Require(t, "gdb", "--version")
	inFolder(t, map[string]string{
		"kv.c": listener, "s.yaml": "name: s\nduration: 2s\nseeds: 1\ncluster: {nodes: 3}\n",
		"server.yaml": "name: kv\nimage: listener:1\ncommand: [/kv, '{name}']\npeer: '{ip}:7000'\nclient: none\n" +
			"wire: none\nlog: {leader: 'n1 starts in term (?P<term>\\d+)'}\n",
	})
	shell := func(script string) string {
		out, err := exec.CommandContext(t.Context(), "sh", "-ec", script, runtime.GOARCH).CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	shell(packListener)
	const run = " s.yaml --server server.yaml --images images.tar"
	got := raftsim(t, strings.Fields("replay --at 1s --core n1=n1.core"+run)...)
	require.Zero(t, got.code, got.err)
	gdb := regexp.MustCompile(`gdb .*`).FindString(got.out)
	require.Regexp(t, `(?s)accept .*serve .*main `, shell("DEBUGINFOD_URLS= "+gdb+" -nx -batch -ex bt"))
	require.Contains(t, raftsim(t, strings.Fields("run --cover l.info"+run)...).out, "only the executable's lines")
}
