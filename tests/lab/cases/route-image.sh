# shellcheck shell=bash
# Three machines that are cloned from the image of conf/provisioning/image.sh.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=signed.sh
. "$LAB_DIR/cases/signed.sh"

cloned() {
	signed_repository
	"$LAB" image "$LAB_RUN/image" sh -c "$(signed_copy "$PROVISIONING/image.sh")" >"$LAB_RUN/image.log" 2>&1 ||
		wrong "$(tail -n 15 "$LAB_RUN/image.log")"
	! grep -rl 'PRIVATE KEY' "$LAB_RUN/image/upper/etc/cmonha-ui" || wrong "the image has a private key"
	boot_from "$LAB_RUN/image"
	finish_as_printed cc2 "$LAB_RUN/image.log"
}

t_run "the clones boot, and the step that the image's build has printed is run" cloned
t_route image
signed_end
