#include "host/selinux.h"

#include "base/file.h"

#define SELINUX "/sys/fs/selinux"

static bool
is_on(const char *root, const char *file)
{
	AUTO_FREE char *line = file_read_line(root, file, FILE_LIMIT);

	return line && *line == '1';
}

bool
selinux_is_enforcing(const char *root)
{
	return is_on(root, SELINUX "/enforce");
}

bool
selinux_has_boolean(const char *root, const char *name)
{
	return is_on(root, PATH(SELINUX "/booleans/%s", name));
}

void
selinux_explain_failure(const char *root)
{
	if (selinux_is_enforcing(root))
		log_warnx(
		    "SELinux is enforcing, and may have denied this: \"ausearch -m "
		    "avc,selinux_err -ts recent\" lists its denials, "
		    "\"restorecon -Rv /etc/cmonha-ui\" repairs the labels of files that were moved there, and "
		    "\"cmonha-ui check --live\" lists what the policy lacks");
}
