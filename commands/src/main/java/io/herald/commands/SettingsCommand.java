package io.herald.commands;

import io.herald.commands.cli.Subcommand;
import io.herald.speaker.settings.SettingsReference;
import picocli.CommandLine.Command;

/** {@code herald settings}: prints the reference of all settings. */
@Command(
    name = "settings",
    description = "Prints the reference of all settings, in Markdown.",
    exitCodeList = {"0:printed", Subcommand.INTERNAL_ERROR})
final class SettingsCommand extends Subcommand {

  @Override
  protected int run() {
    out().print(SettingsReference.markdown());
    out().flush();
    return SUCCESS;
  }
}
