#include <sysexits.h>

#include "apply/context.h"
#include "planned.h"
#include "scratch.h"
#include "unit.h"

static struct inputs inputs;
static struct context *context;

static void
begin(void)
{
	inputs = (struct inputs){.root = rooted_machine.root};
	scratch_put(
	    "root/etc/cmonha-ui/cluster.conf", PLANNED_CLUSTER PLANNED_NODES, 0644);
	context = context_create(&inputs);
}

static void
end(void)
{
	context_free(context);
}

static void
create_again(void)
{
	context_free(context);
	context = context_create(&inputs);
}

TEST_CASE(context)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(file)
{
	char *wanted = copy_string(scratch_path("root/etc/cmonha-ui/cluster.conf"));

	ck_assert_str_eq(context->file, wanted);
	inputs.config = "other.conf";
	create_again();
	ck_assert_str_eq(context->file, "other.conf");
	inputs = (struct inputs){0};
	create_again();
	ck_assert_str_eq(context->file, CLUSTER_FILE);
	free(wanted);
}

/* Of the root directory itself as little as without --root. */
TEST(root)
{
	uid_t own = geteuid();

	ck_assert_int_eq(context_require_root(context, "apply"), 0);
	inputs.root = NULL;
	create_again();
	if (own == 0)
		ck_assert_int_eq(seteuid(65534), 0);
	ck_assert_int_eq(context_require_root(context, "apply"), EX_NOPERM);
	inputs.root = "/";
	create_again();
	ck_assert_int_eq(context_require_root(context, "apply"), EX_NOPERM);
	ck_assert_int_eq(seteuid(own), 0);
}

TEST(locks)
{

	ck_assert_int_eq(context_lock(context), 0);
	ck_assert_int_ge(context->lock, 0);
	close_descriptor(&context->lock);
	/* No state directory is not another instance. */
	ck_assert_int_eq(unlink(scratch_path("root/var/lib/cmonha-ui/lock")), 0);
	ck_assert_int_eq(rmdir(scratch_path("root/var/lib/cmonha-ui")), 0);
	scratch_put("root/var/lib/cmonha-ui", "a file", 0644);
	ck_assert_int_eq(context_lock(context), EX_CANTCREAT);
	ck_assert_int_eq(context->lock, -1);
}

TEST(finds_self)
{
	ck_assert_int_eq(context_read(context), 0);
	/* As `apply --wait` does when the file has changed. */
	ck_assert_int_eq(context_read(context), 0);
	ck_assert_uint_eq(context->cluster.node_count, 3);
	inputs.node = "cc2";
	create_again();
	ck_assert_int_eq(context_find_self(context), 0);
	ck_assert_str_eq(context->self->name, "cc2");
	inputs.node = "cc9";
	create_again();
	ck_assert_int_eq(context_find_self(context), EX_CONFIG);
	inputs.config = "/nonexistent";
	create_again();
	ck_assert_int_eq(context_read(context), EX_CONFIG);
}

TEST(plans)
{
	inputs.node = "cc1";
	inputs.templates = "build/templates";
	create_again();
	ck_assert_int_eq(context_find_self(context), 0);
	/* Again, for another node: nothing of the first is left. */
	ck_assert_int_eq(context_plan(context, context->self, FOR_PREVIEW), 0);
	ck_assert_int_eq(
	    context_plan(context, cluster_node(&context->cluster, "cc2"), FOR_PREVIEW),
	    0);
	ck_assert_str_eq(context->plan.self->name, "cc2");
	inputs.templates = "/nonexistent";
	create_again();
	ck_assert_int_eq(context_find_self(context), 0);
	ck_assert_int_eq(context_plan(context, context->self, FOR_PREVIEW), EX_CONFIG);
}
