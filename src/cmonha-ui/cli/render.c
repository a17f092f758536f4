#include <stdio.h>
#include <sysexits.h>

#include "apply/context.h"
#include "apply/generation.h"
#include "base/file.h"
#include "cli/command.h"

static int
write_file(
    const char *directory, const struct plan_file *file, const struct text *content)
{
	const char *path = PATH("%s/%s", directory, file->name);

	return file_make_parents(path) < 0 ? -1
					   : file_replace(path, content, file->mode);
}

/* Prints the node's files, or writes them to `directory` if that is not NULL. */
static int
render_node(struct context *context, const struct node *node, const char *directory)
{
	int status = context_plan(context, node, FOR_PRINTING);

	if (status)
		return status;
	FOR_EACH_FILE (file, &context->plan) {
		AUTO_FREE char *passwords = NULL;
		AUTO(text) content = {0};

		/* The others are of this machine. */
		if (!file->wanted || !file->rendered)
			continue;
		passwords =
		    generation_find_inserted(&context->machine, &context->plan, file);
		passwords_mask(file->name, &file->content, NULL, passwords, &content);
		if (!directory)
			printf("### %s: %s\n%s\n", node->name, file->target,
			    text_string(&content));
		else if (write_file(directory, file, &content) < 0)
			return EX_CANTCREAT;
	}
	if (!directory && *context->plan.services_line)
		printf("### %s: a line in /etc/services\n%s\n\n", node->name,
		    context->plan.services_line);
	return 0;
}

static int
render_all(struct context *context, const char *output)
{
	int status = context_read(context);

	FOR_EACH_NODE (node, &context->cluster)
		if (status == 0)
			status = render_node(context, node,
			    output ? PATH("%s/%s", output, node->name) : NULL);
	return status;
}

int
command_render(const struct arguments *arguments)
{
	const char *output = arguments->output;
	AUTO_CONTEXT *context = NULL;
	int status;

	if (arguments->all && arguments->inputs.node)
		return usage_error("render", "--all and --node exclude each other");
	if (output && !*output)
		return usage_error("render", "--output must be a directory");
	context = context_create(&arguments->inputs);
	if (arguments->all)
		return render_all(context, output);
	status = context_find_self(context);
	return status ? status : render_node(context, context->self, output);
}
