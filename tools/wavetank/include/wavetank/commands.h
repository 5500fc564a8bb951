// For applications of this project, in addition to application.h: all that their own commands may
// need, such as many concurrent clients, and the commands that they may extend. Not installed.
#pragma once

#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/cluster/deployed.h"
#include "tools/wavetank/cluster/local_cluster.h"
#include "tools/wavetank/cluster/roster_client.h"
